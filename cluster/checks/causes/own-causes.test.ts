import { expect, test } from 'vitest';
import { SqlError } from '../../shared/errors.ts';
import type { FailedStatement } from '../../tidb/index.ts';
import type { Decision } from '../../tikv/index.ts';
import type { LoggedRequest } from '../responses/transaction-log.ts';
import { OwnCauses } from './own-causes.ts';

/** It ran from 0 to 10 µs, and its transaction received a write conflict. The safe point is 5. */
function causeOf(code: number, facts: Partial<FailedStatement>): string | undefined {
  const causes = new OwnCauses(() => 10, { changedUs: -1 });
  causes.refused({ startTs: 1, beganUs: 0 }, {
    body: {},
    errors: [{ kind: 'WriteConflict' }],
  } as unknown as LoggedRequest);
  const check = { body: { kind: 'check-secondary-locks', startTs: 3 }, executed: {} };
  causes.decided(check as unknown as Decision, 5);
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

test.each([
  ['4 and 0', 0, 'limit'],
  ['0 and 4', 0, 'limit'],
  ['4 and 0', 11, undefined],
  ['6 and 0', 0, undefined],
  ['4 and 5', 0, undefined],
])('commit timestamps %s in a recovery from %i µs have the cause %s', (both, fromUs, cause) => {
  const error = new SqlError(1105, `commit TS mismatch in async commit recovery: ${both}`);
  expect(causeOf(1105, { error, fromUs })).toBe(cause);
});
