import { APPLICATION_NEMESES } from './application.ts';
import { ENTRIES, type EntryName, nemesisOf } from './entries.ts';
import { FAULT_POINT_NEMESIS } from './fault-points.ts';
import { JEPSEN_NEMESES } from './jepsen.ts';
import { LONG_WAIT_NEMESIS } from './long-waits.ts';
import { MIX_NEMESIS } from './mix.ts';
import type { Nemesis } from './nemesis.ts';
import { SCHEMA_NEMESIS } from './schema-changes.ts';
import { SEQUENCE_NEMESIS } from './sequences.ts';
import { stormOf } from './storm.ts';

/**
 * This folder generates the faults of a run, and the plan that says when each fault happens.
 *
 * A *nemesis* is a pure function from a random stream, a topology and a start time to faults
 * (`nemesis.ts`). A *fault* is injected into one target and healed later (`fault.ts`,
 * `fault-kinds.ts`). A *plan* is the list of all faults of a run (`plan.ts`): plain data, decided
 * before the run starts. A plan can be printed without running, saved with the history, edited by
 * hand, shrunk, or run against another cluster. `inject/` executes it.
 *
 * ```
 *   random_kill ──┐ one at a time,      ┌──────────────────────────────┐ the runner
 *   (the next) ───┼─ in turn, until ──▶ │ 0s to 97s      kill tikv-1   │ ──▶ injects, heals,
 *   (the next) ───┘ the phase is over   │ 97s to 3m2s    loss tikv-0 … │     and verifies both
 *                                       └──────────────────────────────┘
 * ```
 *
 * Names, targets and durations are tipocket's, so that a failure seen there can be reproduced here;
 * `origin` marks this project's additions. Three things differ from tipocket. One fault describes
 * both the injection and the heal. Each round of each nemesis has its own random stream, so that
 * omitting one nemesis does not change the choices of another. Where tipocket misspells a name,
 * hits the wrong node or ignores a failure (`kill_pd_nonleader_5min`, `strobe_skews`, the
 * schedulers), the fault works as intended.
 *
 * A few targets are roles instead of nodes, because only the running cluster knows which node has
 * the role. For example, `pd-leader` is resolved when the fault begins, and the fault's record
 * names the node.
 *
 * The files of this folder are the nemeses, by subject. `faults/` has the kinds of fault and their
 * targets, and `plan/` turns the rounds of nemeses into a plan.
 *
 * To add a nemesis, add it to the end of `ADDITIONS` in `entries.ts`. To add a kind of fault, start
 * with `FaultName` in `faults/fault-kinds.ts` and follow the compiler's errors.
 */

export { nemesisOf };

/**
 * The nemeses of a storm. Some are listed several times, because most rules of a commit exist for
 * lost responses and leader changes. Those omitted leave too few nodes alive for too long.
 */
const STORM_PARTS: readonly EntryName[][] = [
  ['reset', 'reset', 'reset', 'region-shuffle', 'random_kill', 'pause'],
  ['random_kill', 'short_kill_pd_leader', 'short_kill_pd_leader', 'pause'],
  ['partition_one', 'partition_one_way', 'bridge', 'swizzle'],
  ['far_node', 'reset', 'loss', 'duplicate', 'reorder'],
  ['big_skews', 'huge_skews', 'strobe_skews'],
  ['slow_disk', 'stall_disk', 'lost_unsynced', 'power_cut'],
  ['shuffle-leader-scheduler', 'shuffle-region-scheduler', 'random-merge-scheduler'],
  ['leader-shuffle', 'region-shuffle'],
];

/** Background conditions that a cluster can tolerate for a long time. */
const STORM_BACKGROUND: readonly EntryName[] = ['huge_skews', 'duplicate', 'reorder', 'reset'];

/** The nemeses that a soak draws from: tipocket's, then this project's. */
export const NEMESES: readonly Nemesis[] = [
  ...(Object.keys(ENTRIES) as EntryName[]).map(nemesisOf),
  stormOf(STORM_PARTS.flat().map(nemesisOf), STORM_BACKGROUND.map(nemesisOf)),
  FAULT_POINT_NEMESIS,
  SEQUENCE_NEMESIS,
  LONG_WAIT_NEMESIS,
  SCHEMA_NEMESIS,
];

/** Every nemesis, in the order in which `list nemeses` shows them. */
export const ALL_NEMESES: readonly Nemesis[] = [
  ...NEMESES,
  MIX_NEMESIS,
  ...JEPSEN_NEMESES,
  ...APPLICATION_NEMESES,
];

/** The nemesis of that name, if there is one. */
export function findNemesis(name: string): Nemesis | undefined {
  return ALL_NEMESES.find((nemesis) => nemesis.name === name);
}
