import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { QUORUM_CHECK, QuorumProgress } from './quorum-progress.ts';

const HANGS = 'hangs';

/** A store is down for this long. A probe ends at once, with the error of its second, or hangs. */
function outageOf(seconds: number, errorAt: (second: number) => string | undefined): CheckResult {
  const progress = new QuorumProgress(
    { quorumSinceUs: 0, activeFaults: ['kill tikv-0'] },
    60 * SECOND_US,
  );
  for (let second = 1; second <= seconds; second++) {
    const error = errorAt(second);
    if (progress.update(second * SECOND_US) && error !== HANGS)
      progress.probeEnded(second * SECOND_US, error);
  }
  return runCheck(QUORUM_CHECK, progress);
}

test.each(['9005 Region is unavailable', '1205 Lock wait timeout exceeded'])(
  'error %s is no progress',
  (error) => {
    expect(outageOf(600, () => error)).toMatchObject({
      verdict: 'invalid',
      atUs: 61 * SECOND_US,
      cause: expect.stringContaining(error),
    });
  },
);

test('a probe that hangs does not keep the next one from committing', () => {
  expect(outageOf(600, (second) => (second < 55 ? HANGS : undefined))).toMatchObject({
    verdict: 'valid',
    examined: 1,
  });
});

test('writes must keep committing until the outage ends', () => {
  expect(outageOf(600, (second) => (second > 100 ? HANGS : undefined))).toMatchObject({
    verdict: 'invalid',
    atUs: 161 * SECOND_US,
  });
});

test('an outage that ends within the bound is not examined', () => {
  expect(outageOf(60, () => HANGS)).toMatchObject({ verdict: 'valid', examined: 0 });
});
