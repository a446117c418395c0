import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { runCheck } from '../check.ts';
import { FaultPeriods } from './fault-periods.ts';
import { RECOVERY_US } from './fault-table.ts';
import { QUORUM_CHECK, QuorumProgress } from './quorum-progress.ts';

/** A store is down from second 100 to 300, and no operation is served. */
function stalledWithQueue(fromSecond: number, untilSecond: number, stores = 1): QuorumProgress {
  let nowUs = 0;
  let queuedUs = 0;
  const periods = new FaultPeriods({ nowUs: () => nowUs, nodes: () => [] });
  const deadlineUs = (fromUs: number, boundUs: number): number => fromUs + boundUs;
  const progress = new QuorumProgress(periods, deadlineUs, RECOVERY_US, () => queuedUs);
  for (let second = 1; second <= 300; second++) {
    nowUs += SECOND_US;
    if (second > fromSecond && second <= untilSecond) queuedUs += stores * SECOND_US;
    if (second === 100) periods.quorumSinceUs = nowUs;
    progress.update(nowUs, true);
  }
  return progress;
}

test('a queue before the outage does not extend the bound', () => {
  expect(stalledWithQueue(0, 90).stall?.untilUs).toBe(161 * SECOND_US);
});

test('a queue during the outage extends the bound by its duration', () => {
  expect(stalledWithQueue(110, 140).stall?.untilUs).toBe(191 * SECOND_US);
});

test('simultaneous queues of three stores extend the bound only once', () => {
  expect(runCheck(QUORUM_CHECK, stalledWithQueue(110, 140, 3))).toMatchObject({
    verdict: 'invalid',
    atUs: 191 * SECOND_US,
    examined: 1,
  });
});

test('an outage whose stores are saturated throughout counts as skipped', () => {
  expect(runCheck(QUORUM_CHECK, stalledWithQueue(0, 300))).toMatchObject({
    verdict: 'valid',
    examined: 0,
    skipped: 1,
  });
});
