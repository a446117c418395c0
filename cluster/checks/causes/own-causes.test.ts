import { expect, test } from 'vitest';
import { SqlError } from '../../shared/errors.ts';
import type { FailedStatement } from '../../tidb/index.ts';
import type { LoggedRequest } from '../responses/transaction-log.ts';
import { OwnCauses } from './own-causes.ts';

/** It ran from 0 to 10 µs, and its transaction received write conflicts. */
function causeOf(code: number, facts: Partial<FailedStatement>, conflicts = 1): string | undefined {
  const causes = new OwnCauses(() => 10, { changedUs: -1 });
  const request = { body: {}, errors: [{ kind: 'WriteConflict' }] } as unknown as LoggedRequest;
  for (let count = 0; count < conflicts; count++)
    causes.refused({ startTs: 1, beganUs: 0 }, request);
  const error = new SqlError(code, code === 8175 ? 'memory limit for a single SQL query' : '');
  const limits = { lockWaitUs: 50, timeLimitUs: 0, quotaBytes: 100, peakBytes: 99 };
  return causes.causeOf({
    sql: '',
    error,
    fromUs: 0,
    startTs: 1,
    wasKilled: false,
    wasPicked: false,
    ...limits,
    ...facts,
  });
}

test.each<[number, string, Partial<FailedStatement>, Partial<FailedStatement>]>([
  [9007, 'conflict', {}, { startTs: 2 }],
  [9007, 'conflict', {}, { fromUs: 11 }],
  [1205, 'conflict', { lockWaitUs: 10 }, { lockWaitUs: 11 }],
  [8175, 'limit', { peakBytes: 100 }, { peakBytes: 99 }],
  [3024, 'limit', { timeLimitUs: 10 }, { timeLimitUs: 11 }],
  [1317, 'KILL', { wasKilled: true }, {}],
])('error %i has a %s behind it with %j, and nothing with %j', (code, cause, right, wrong) => {
  expect([causeOf(code, right), causeOf(code, wrong)]).toEqual([cause, undefined]);
});

test('the lock retry limit needs a conflict for the first attempt and for all 256 retries', () => {
  const error = new SqlError(1105, 'pessimistic lock retry limit reached');
  expect(causeOf(1105, { error }, 257)).toBe('conflict');
  expect(causeOf(1105, { error }, 256)).toBeUndefined();
  expect(causeOf(1105, { error, fromUs: 11 }, 257)).toBeUndefined();
});
