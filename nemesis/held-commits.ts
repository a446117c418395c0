/**
 * A real commit takes milliseconds, and a real fault longer. So fault points hold transactions at
 * one of their steps, and a second fault waits until TiDB has logged that.
 */
import { SECOND_US } from '../base/time-units.ts';
import { FAULT_POINTS, type FaultPointName } from '../cluster/shared/fault-points.ts';
import { nodesOfKind, someOf, type Topology } from './faults/targets.ts';
import { REGION_LEADER, THERE } from './faults/trigger-events.ts';
import type { FaultOfRound, RandomSource } from './nemesis.ts';
import { type FaultSpec, faultBetween } from './plan/round.ts';

/** How long the points are on. Other faults may stop all commits for some of that time. */
export const HOLD_US = 10 * SECOND_US;
const DELAY_US = 2 * SECOND_US;

/** Points with their rates. The second fault waits for the first of them. */
type Step = Readonly<Partial<Record<FaultPointName, number>>>;

/** Its locks expire, and another transaction commits its keys before it prewrites. */
const LOCKED: Step = { 'txn.lock.delay': 15 };
const PARTLY_PREWRITTEN: Step = { 'txn.prewrite.delay': 100 };
/** TiDB repeats the request. At a higher rate no transaction would even get its locks. */
const IN_PREWRITE: Step = { 'txn.prewrite.lose-response': 25 };
/** An async commit must then be resolved forward, and one in two phases back. */
const PREWRITTEN: Step = { 'txn.commit.delay': 100, 'tikv.commit-ts-too-large': 50 };
const IN_COMMIT: Step = { 'txn.commit.lose-response': 25, 'tikv.commit-ts-too-large': 100 };
const COMMITTED: Step = { 'txn.skip-secondaries': 100 };

/** Otherwise the locks of a held transaction would stop all clients for 20 s. */
const SHORT_TTL: Step = { 'txn.short-ttl': 100 };

export interface CommitInterruption {
  readonly step: Step;
  /** Its locks stay alive, so a reader must wait for them, or push their min_commit_ts. */
  readonly keepsTtl?: true;
  /** Its times count from the first transaction that is held. */
  readonly second?: FaultOfRound;
}

function lasting(fromSeconds: number, untilSeconds: number, spec: FaultSpec): FaultOfRound {
  return faultBetween(spec, fromSeconds * SECOND_US, untilSeconds * SECOND_US);
}

/** Those that the servers offer, in random order. A run is too short to leave one to chance. */
export function interruptionsOf(random: RandomSource, topology: Topology): CommitInterruption[] {
  const stores = nodesOfKind(topology, 'tikv').map(({ name }) => name);
  // More commits reach the step in the second before the kill.
  const killTidb = lasting(1, 2, { fault: 'kill', target: THERE });
  const killLeader = lasting(0, 2, { fault: 'kill', target: REGION_LEADER });
  const loseRequests = lasting(1, 5, {
    fault: 'reset',
    target: THERE,
    parameters: { percent: 100 },
  });
  // It still accepts writes, is deposed, and returns before their requests time out.
  const isolateLeader = lasting(0, 11, {
    fault: 'partition',
    target: REGION_LEADER,
    parameters: { from: stores.join() },
  });
  const scheduler = stores.length > 3 ? 'shuffle-region-scheduler' : 'shuffle-leader-scheduler';
  const moveLocks = lasting(0, 14, { fault: 'scheduler', target: 'pd', parameters: { scheduler } });
  const all: CommitInterruption[] = [
    { step: LOCKED },
    { step: { ...PREWRITTEN, ...PARTLY_PREWRITTEN }, keepsTtl: true },
    { step: PARTLY_PREWRITTEN, second: killTidb },
    { step: IN_PREWRITE, second: isolateLeader },
    { step: random.nextInt(2) === 0 ? IN_PREWRITE : IN_COMMIT, second: killLeader },
    { step: PREWRITTEN, second: killTidb },
    { step: { ...PREWRITTEN, 'txn.no-retry': 100 }, second: loseRequests },
    { step: COMMITTED, second: moveLocks },
  ];
  const offered = all.filter(({ second }) => !second || topology.offers?.[second.fault]);
  return someOf(random, offered, offered.length);
}

export function interrupting(
  { step, keepsTtl, second }: CommitInterruption,
  fromUs: number,
): FaultOfRound[] {
  const untilUs = fromUs + HOLD_US;
  const rates = keepsTtl ? step : { ...step, ...SHORT_TTL };
  const points = Object.entries(rates).map(([target, percent]) => {
    const delayUs = FAULT_POINTS[target as FaultPointName].delayUs > 0 ? DELAY_US : undefined;
    return faultBetween(
      { fault: 'point', target, parameters: { percent, delayUs } },
      fromUs,
      untilUs,
    );
  });
  const [event = ''] = Object.keys(step);
  return second ? [...points, { ...second, after: { event, nth: 1, fromUs, untilUs } }] : points;
}
