import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { VerificationLog } from './verification-log.ts';

/** The bound in seconds after successful verifications of these durations. */
function boundAfter(seconds: readonly number[]): number {
  const log = new VerificationLog(900 * SECOND_US);
  let nowUs = 0;
  for (const [index, duration] of seconds.entries()) {
    const invokedAtUs = nowUs;
    nowUs += duration * SECOND_US;
    const op = { index, process: 0, f: 'verify', invokedAtUs, completedAtUs: nowUs };
    log.add({ ...op, outcome: 'ok', value: { total: '0' } });
  }
  return log.boundUs / SECOND_US;
}

test('the verification bound grows once every recent verification is slow', () => {
  expect(boundAfter(Array(20).fill(45))).toBe(900);
  expect(boundAfter(Array(20).fill(90))).toBe(4 * 900);
  expect(boundAfter(Array(20).fill(450))).toBe(100 * 900);
});

test('verifications that waited for an outage do not extend it', () => {
  expect(boundAfter([600])).toBe(900);
  expect(boundAfter([600, 600, 600, 20, 600, 600, 600, 600])).toBe(900);
});

/** Whether a success is in time, if the verifier was idle for 1,000 s and then failed once. */
function isInTime(seconds: number): boolean {
  const log = new VerificationLog(900 * SECOND_US);
  const idleUs = 1000 * SECOND_US;
  const op = { index: 0, process: 0, f: 'verify' };
  const at = (us: number) => ({ ...op, invokedAtUs: us, completedAtUs: us });
  log.add({ ...at(0), outcome: 'ok', value: { total: '0' } });
  log.add({ ...at(idleUs), outcome: 'fail', value: { total: null, idleUs } });
  log.add({ ...at(seconds * SECOND_US), outcome: 'ok', value: { total: '0' } });
  return log.succeededAtUs > 0;
}

test('the bound is extended by exactly the time for which the verifier had to wait', () => {
  expect(isInTime(1900)).toBe(true);
  expect(isInTime(1901)).toBe(false);
});
