/**
 * The part of `fault_sequences` that changes regions under work in progress. The steps of
 * background work, and the replicas of a region, are normally less than a millisecond apart, so
 * that no split, merge or move fits between them. A fault point widens the gap, and the changes aim
 * at its region.
 */
import { SECOND_US } from '../base/time-units.ts';
import type { FaultPointName } from '../cluster/shared/fault-points.ts';
import type { TriggerEvent } from '../cluster/shared/trigger-event.ts';
import type { AwaitedEvent } from './faults/fault.ts';
import { nodesOfKind, oneOf, someOf } from './faults/targets.ts';
import { THERE } from './faults/trigger-events.ts';
import type { FaultOfRound, Occasion, RandomSource } from './nemesis.ts';
import { between, type FaultSpec, faultBetween, logUniform, MS_US } from './plan/round.ts';

/** Long enough for PD to split, merge or move a small region. */
const GAP_US = 200 * MS_US;
/** GC runs only every ten minutes, so a shorter round still waits this long for it. */
const GC_WAIT_US = 240 * SECOND_US;
const SLOW_GC_US = 10 * SECOND_US;
/** The longest time that a replica is kept behind. */
const LAG_US = 4 * SECOND_US;

/** The points between two steps of other work, and their rates. */
const SLOW_WORK: readonly (readonly [FaultPointName, percent: number])[] = [
  ['copr.slow-scan', 10],
  ['sql.slow-backfill', 100],
  ['txn.commit.delay', 3],
  ['txn.resolve.delay', 20],
  ['raft.snapshot.delay', 90],
];

/**
 * Some merges are refused, and some splits find too few keys, so the regions stay about as many.
 */
const CHANGES = ['split', 'split', 'merge-with-sibling', 'merge-with-sibling', 'move-region'];

/** The events that a change follows. */
const CHANGE_EVENTS: readonly TriggerEvent[] = [
  'txn.slow-gc',
  'gc.resolves-lock',
  'prewrite',
  ...SLOW_WORK.map(([name]) => name),
];

/** Every pair of an event and a fault that is generated here, as `pairOf` writes it. */
export const CHANGE_PAIRS: readonly string[] = [
  ...CHANGE_EVENTS.flatMap((event) => CHANGES.map((operation) => `${event} > ${operation}`)),
  ...['raft.slow-change', 'kill', 'raft.early-compaction'].map((cause) => `prewrite > ${cause}`),
  'gc-round > txn.slow-gc',
];

/** @param taken a point that the round has already turned on */
export function regionChanges(round: Required<Occasion>, taken: FaultPointName): FaultOfRound[] {
  const { random, startUs, endUs } = round;
  const works = someOf(
    random,
    SLOW_WORK.filter(([name]) => name !== taken),
    2,
  );
  return [
    // Otherwise PD refuses to merge a region for up to a minute after its split or election.
    faultBetween(point('tikv.early-report', 20), startUs, endUs),
    ...duringGc(round),
    ...works.flatMap(([event, percent]) => [
      faultBetween(point(event, percent, GAP_US), startUs, endUs),
      change(random, { event, nth: logUniform(random, 1, 4) }),
    ]),
    ...(random.nextInt(2) === 0 ? whileReplicaLags(round) : []),
  ];
}

function duringGc({ random, startUs, endUs }: Required<Occasion>): FaultOfRound[] {
  const period = { fromUs: startUs, untilUs: Math.max(endUs, startUs + GC_WAIT_US) };
  const after = (event: TriggerEvent, nth: number): AwaitedEvent => ({ event, nth, ...period });
  const slow = faultBetween(point('txn.slow-gc', 100, GAP_US), 0, SLOW_GC_US);
  return [
    { ...slow, after: after('gc-round', 1) },
    change(random, after('gc.resolves-lock', 1)),
    change(random, after('txn.slow-gc', between(random, 1, 8))),
    change(random, after('txn.slow-gc', logUniform(random, 8, 64))),
  ];
}

/** A replica either has the entries and applies them late, or misses them and needs a snapshot. */
function whileReplicaLags({
  random,
  topology,
  startUs,
  endUs,
}: Required<Occasion>): FaultOfRound[] {
  const after = { event: 'prewrite', nth: logUniform(random, 1, 32) };
  const lagUs = Math.min(LAG_US, Math.ceil((endUs - startUs) / 2));
  const stores = nodesOfKind(topology, 'tikv');
  const causes: FaultSpec[] =
    stores.length < 3 || random.nextInt(2) === 0
      ? [point('raft.slow-change', 50, lagUs)]
      : [
          { fault: 'kill', target: oneOf(random, stores).name },
          point('raft.early-compaction', 100),
        ];
  const stepUs = Math.min(GAP_US / 2, Math.ceil(lagUs / 16));
  return [
    ...causes.map((cause) => ({ ...faultBetween(cause, 0, lagUs), after })),
    ...[0, 1, 2, 3].map((step) => change(random, after, step * stepUs)),
  ];
}

function point(target: FaultPointName, percent: number, delayUs?: number): FaultSpec {
  return { fault: 'point', target, parameters: { percent, ...(delayUs && { delayUs }) } };
}

function change(random: RandomSource, after: AwaitedEvent, atUs = 0): FaultOfRound {
  const parameters = { operation: oneOf(random, CHANGES), pick: random.nextInt(6) };
  const spec = { fault: 'region_operation', target: THERE, parameters };
  return { ...faultBetween(spec, atUs, atUs + GAP_US), after };
}
