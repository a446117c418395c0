import { ADDITIONS } from './additions.ts';
import type { Nemesis } from './nemesis.ts';
import { stormOf } from './storm.ts';
import { OF_TIPOCKET } from './tipocket.ts';

/**
 * Nemeses: the faults of a run, and the plan that says when each happens.
 *
 * A *nemesis* is a pure function that turns a stream of chances, a topology and a moment into
 * faults (`nemesis.ts`). A *fault* is one thing done to one target and undone later (`fault.ts`,
 * `fault-kinds.ts`). A *plan* is the list of all faults of a run (`plan.ts`): plain data, decided
 * before the run starts. It can be printed without running, kept beside the history, edited by
 * hand, made smaller by a shrinker, or given to another cluster.
 *
 * ```
 *   random_kill ──┐ one at a time,      ┌──────────────────────────────┐ the runner
 *   (the next) ───┼─ in turn, until ──▶ │ 0s to 97s      kill tikv-1   │ ──▶ injects, heals,
 *   (the next) ───┘ the phase is over   │ 97s to 3m2s    loss tikv-0 … │     and looks at both
 *                                       └──────────────────────────────┘
 * ```
 *
 * Names, targets and durations are tipocket's, so that a failure seen there can be asked for here;
 * additions of this project say so (`origin`). Three things differ. Inject and heal travel together
 * in one fault. Each round of each nemesis draws from its own stream of chances, so that leaving
 * one out does not change the choices of another. Where tipocket misspells a name, hits the wrong
 * node or overlooks a failure (`kill_pd_nonleader_5min`, `strobe_skews`, the schedulers), the fault
 * is done as it was meant.
 *
 * A few targets are roles, as only the running cluster knows which node has them: `pd-leader` is
 * looked up when the fault begins, and the fault's record says which node that was.
 *
 * To add one: write an entry into the table of `additions.ts`.
 * If its fault is of a new kind, add that to `fault-kinds.ts` and tell `nemesis/inject/` how to do
 * it and how to see that it is done.
 */

const ENTRIES = { ...OF_TIPOCKET, ...ADDITIONS };

type EntryName = keyof typeof ENTRIES;

export function nemesisOf(name: EntryName): Nemesis {
  return { name, origin: name in OF_TIPOCKET ? 'tipocket' : 'wavetank', ...ENTRIES[name] };
}

/**
 * Parts of a storm, some of them more often: lost answers and leaders that change are what most
 * rules of a commit are for. Those left out leave too few nodes alive for too long.
 */
const STORMY: readonly EntryName[][] = [
  ['reset', 'reset', 'reset', 'region-shuffle', 'random_kill', 'pause'],
  ['random_kill', 'short_kill_pd_leader', 'short_kill_pd_leader', 'pause'],
  ['partition_one', 'partition_one_way', 'bridge', 'swizzle'],
  ['far_node', 'reset', 'loss', 'duplicate', 'reorder'],
  ['big_skews', 'huge_skews', 'strobe_skews'],
  ['slow_disk', 'stall_disk', 'lost_unsynced', 'power_cut'],
  ['shuffle-leader-scheduler', 'shuffle-region-scheduler', 'random-merge-scheduler'],
  ['leader-shuffle', 'region-shuffle'],
];

/** Conditions that a cluster can live with for long, and that many rules are there for. */
const CLIMATE: readonly EntryName[] = ['huge_skews', 'duplicate', 'reorder', 'reset'];

/** Every nemesis, in the order `list nemeses` shows them: tipocket's, then this project's. */
export const NEMESES: readonly Nemesis[] = [
  ...(Object.keys(ENTRIES) as EntryName[]).map(nemesisOf),
  stormOf(STORMY.flat().map(nemesisOf), CLIMATE.map(nemesisOf)),
];

/** The nemesis of that name, if there is one. */
export function findNemesis(name: string): Nemesis | undefined {
  return NEMESES.find((nemesis) => nemesis.name === name);
}
