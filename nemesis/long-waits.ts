/**
 * Waits that outlast a timer. The code behind a timeout runs only if some work is under way when
 * its node, its quorum or its messages stall, and stays so for long enough. So a stall begins at an
 * event, and lasts a little longer than one of the cluster's timers. Meanwhile the region of the
 * event changes, so that the stalled work, or the replica that lags, resumes in another epoch.
 */

import { SECOND_US } from '../base/time-units.ts';
import { FAULT_POINT_NAMES, FAULT_POINTS } from '../cluster/shared/fault-points.ts';
import type { TriggerEvent } from '../cluster/shared/trigger-event.ts';
import { REGION_OPERATIONS } from './faults/fault-kinds.ts';
import { nodesOfKind, oneOf, someOf, type TargetKind } from './faults/targets.ts';
import { REGION_LEADER, THERE } from './faults/trigger-events.ts';
import type { FaultOfRound, Nemesis, Occasion } from './nemesis.ts';
import { between, type FaultSpec, faultBetween, logUniform, MS_US } from './plan/round.ts';

export const TIMERS_US = [
  3, // PD's lease and its timeouts, and the TTL of an optimistic lock
  10, // the lease of a region's leader, a read index, and closed in-memory locks
  20, // the TTL of a pessimistic lock, an election, and a disconnected store
  30, // a request to a store, and the backoff for a timestamp
  50, // a lock wait, and the backoff of a read or a lock
  80, // a coprocessor request, and the backoff of a commit
  130, // the cached GC safe point, the lease of the GC worker, and a peer without a leader
  200, // the backoff of GC, and the heartbeats of a transaction
  600, // an operator, a down peer, and the transactions of a silent TiDB
].map((seconds) => seconds * SECOND_US);

/** A round takes one of the longest timers that fit, which outlasts the others too. */
const LONGEST_TIMERS = 4;

/** Events, and the largest `nth` of each. Those of transactions occur in every round. */
const USUAL_EVENTS: readonly AwaitedStep[] = [
  ['lock', 8],
  ['prewrite', 8],
  ['commit', 8],
];
const RARE_EVENTS: readonly AwaitedStep[] = [
  ['lock-wait', 4],
  ['gc-round', 2],
  ['pd-operator', 4],
  ['members', 4],
  ['split', 2],
  ['leader', 2],
];

type AwaitedStep = readonly [event: TriggerEvent, maxNth: number];

const DISRUPTIVE_POINTS = FAULT_POINT_NAMES.filter((name) => !FAULT_POINTS[name].isMild);
/** Points that slow down background work, or keep a replica behind. */
const BACKGROUND_POINTS = DISRUPTIVE_POINTS.filter((name) =>
  /slow-|snapshot|resolve|heartbeat/.test(name),
);

const MAX_CHANGES = 8;
const CHANGE_US = 200 * MS_US;

export const LONG_WAIT_NEMESIS: Nemesis = {
  name: 'long_waits',
  origin: 'wavetank',
  summary:
    'at an event, stall a node, a component or some fault points for longer than a timer of 3 s to 10 min, and change regions meanwhile',
  isBackground: true,
  awaitsOwnEvents: true,
  generate(occasion) {
    const { random, startUs, endUs = Number.POSITIVE_INFINITY } = occasion;
    const fitting = TIMERS_US.filter((us, at) => at === 0 || us * 1.1 < endUs - startUs);
    const timerUs = oneOf(random, fitting.slice(-LONGEST_TIMERS));
    const lengthUs = (timerUs / 100) * between(random, 105, 140);
    const waits = [USUAL_EVENTS, RARE_EVENTS].flatMap((events) =>
      waitAt(oneOf(random, events), lengthUs, occasion),
    );
    // The rest lets clients succeed, and shows an error that the stall does not explain.
    return { faults: waits, untilUs: startUs + 2 * lengthUs };
  },
};

function waitAt(
  [event, maxNth]: AwaitedStep,
  lengthUs: number,
  occasion: Occasion,
): FaultOfRound[] {
  const { random } = occasion;
  const stalls = stallOf(occasion, lengthUs).map((spec) => faultBetween(spec, 0, lengthUs));
  const changes = Array.from({ length: random.nextInt(MAX_CHANGES + 1) }, () => {
    const parameters = { operation: oneOf(random, REGION_OPERATIONS), pick: random.nextInt(6) };
    const atUs =
      random.nextInt(2) === 0 ? random.nextInt(lengthUs) : logUniform(random, 50, lengthUs);
    const change = { fault: 'region_operation', target: THERE, parameters };
    return faultBetween(change, atUs, atUs + CHANGE_US);
  });
  const after = { event, nth: logUniform(random, 1, maxNth) };
  return [...stalls, ...changes].map((fault) => ({ ...fault, after }));
}

function stallOf({ random, topology }: Occasion, lengthUs: number): FaultSpec[] {
  const stalled = (targets: readonly string[]): FaultSpec[] => {
    const fault = oneOf(random, ['pause', 'clog', 'kill', 'partition']);
    const direction = oneOf(random, ['both', 'both', 'in', 'out']);
    const parameters = fault === 'partition' ? { direction } : {};
    return targets.map((target) => ({ fault, target, parameters }));
  };
  const namesOf = (kind: TargetKind): string[] =>
    nodesOfKind(topology, kind).map(({ name }) => name);
  const points = (names: typeof FAULT_POINT_NAMES): FaultSpec[] =>
    someOf(random, names, 3).map((target) => {
      const { percent, delayUs } = FAULT_POINTS[target];
      // A point draws each delay below its bound, and mostly far below.
      const delay = delayUs > 0 && { delayUs: 4 * lengthUs };
      const parameters = { percent: oneOf(random, [percent, 100]), ...delay };
      return { fault: 'point', target, parameters };
    });
  const stores = namesOf('tikv');
  return oneOf(random, [
    () => stalled([oneOf(random, [THERE, REGION_LEADER])]),
    // Mostly a follower, which then lags.
    () => stalled(someOf(random, stores, 1)),
    () => someOf(random, stores, 1).map((target) => ({ fault: 'stall_disk', target })),
    () => stalled(someOf(random, stores, Math.max(1, stores.length - 1))),
    () => stalled(someOf(random, namesOf('tidb'), 1)),
    () => stalled(namesOf('pd')),
    // A store that leaves again at its end, with the peers that have moved there.
    () => [{ fault: 'scale_out', target: 'tikv', parameters: { count: 1 } }],
    () => points(BACKGROUND_POINTS),
    () => points(BACKGROUND_POINTS),
    () => points(DISRUPTIVE_POINTS),
  ])();
}
