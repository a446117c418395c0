/**
 * A real commit takes milliseconds, and a real fault longer. So a fault point holds commits at one
 * of their steps, and a second fault waits until TiDB has logged that.
 */
import { SECOND_US } from '../base/time-units.ts';
import { FAULT_POINTS, type FaultPointName } from '../cluster/shared/fault-points.ts';
import type { FaultOfRound, RandomSource } from './nemesis.ts';
import { type FaultSpec, faultBetween, secondsUs } from './round.ts';
import { oneOf } from './targets.ts';
import { REGION_LEADER, THERE } from './trigger-events.ts';

/** How long the points are on. Other faults may stop all commits for some of that time. */
export const HOLD_US = 9 * SECOND_US;
/** More commits reach the step meanwhile. */
const GATHER_US = SECOND_US;

interface Interruption {
  /** The first holds the commit. TiDB repeats a request for as long as its response is lost. */
  readonly points: readonly [FaultPointName, ...FaultPointName[]];
  readonly aimed: FaultSpec;
}

const KILL_TIDB = { fault: 'kill', target: THERE };
const KILL_LEADER = { fault: 'kill', target: REGION_LEADER };
const TRANSFER = {
  fault: 'region_operation',
  target: THERE,
  parameters: { operation: 'transfer-leader' },
};

const INTERRUPTIONS: readonly Interruption[] = [
  // All keys are prewritten: an async commit must be resolved forward, and one in two phases back.
  { points: ['txn.commit.delay'], aimed: KILL_TIDB },
  { points: ['txn.commit.delay', 'tikv.commit-ts-too-large'], aimed: KILL_TIDB },
  { points: ['txn.prewrite.delay'], aimed: KILL_TIDB },
  { points: ['txn.prewrite.lose-response'], aimed: KILL_LEADER },
  { points: ['txn.commit.lose-response', 'tikv.commit-ts-too-large'], aimed: KILL_LEADER },
  { points: ['txn.prewrite.lose-response'], aimed: TRANSFER },
];

/** At a higher rate no transaction would get its locks, and none would reach its commit. */
const LOST_PERCENT = 50;

export function interruptedCommit(random: RandomSource, fromUs: number): FaultOfRound[] {
  const { points, aimed } = oneOf(random, INTERRUPTIONS);
  const untilUs = fromUs + HOLD_US;
  const holds = points.map((target) => {
    const percent = target.endsWith('lose-response') ? LOST_PERCENT : 100;
    const delayUs = FAULT_POINTS[target].delayUs > 0 ? 2 * GATHER_US : undefined;
    return faultBetween(
      { fault: 'point', target, parameters: { percent, delayUs } },
      fromUs,
      untilUs,
    );
  });
  const atUs = aimed === KILL_TIDB ? GATHER_US : 0;
  const second = faultBetween(aimed, atUs, atUs + secondsUs(random, 1, 5));
  return [...holds, { ...second, after: { event: points[0], nth: 1, fromUs, untilUs } }];
}
