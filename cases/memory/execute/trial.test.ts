import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { digestOf } from '../../shared/pressure/result-digest.ts';
import { mayBeCancelled, untilFlawed } from './trial.ts';

const SCENARIO: Scenario = { setup: [], settings: [], past: [], sql: '', quotaBytes: 128 };

const resultOf = (value: number) => digestOf({ rows: [[value]], affectedRows: 0 });

/** The number of executions of three, if the second has this record and this result. */
async function executed(second: Partial<ExecutionRecord>, value = 1): Promise<number> {
  let count = 0;
  await untilFlawed({ ...SCENARIO, executions: 3 }, resultOf(1), async () => {
    const isSecond = ++count === 2;
    const right = { sql: '', quotaBytes: 128, ending: 'completed', session: 'usable' } as const;
    const record = { ...right, ...(isSecond && second) };
    return { record, result: resultOf(isSecond ? value : 1), tookUs: 0 };
  });
  return count;
}

test('a session repeats its statement until something goes wrong', async () => {
  expect(await executed({ ending: 'cancelled', error: '8175 cancelled' })).toBe(3);
  expect(await executed({}, 2)).toBe(2);
  expect(await executed({ ending: 'failed', error: '1105 context canceled' })).toBe(2);
  expect(await executed({ session: 'closed' })).toBe(2);
});

test('of the writes in the past, only one that a savepoint undoes may be cancelled', () => {
  const past = ['BEGIN', 'UPDATE a', 'SAVEPOINT s', 'UPDATE b', 'ROLLBACK TO s', 'SELECT c'];
  const allowedIn = (steps: string[]): string[] =>
    steps.filter(
      (sql) => /^(?:UPDATE|SELECT)/.test(sql) && mayBeCancelled(sql, { ...SCENARIO, past: steps }),
    );
  expect(allowedIn(past)).toEqual(['UPDATE b', 'SELECT c']);
  expect(allowedIn(past.toSpliced(4, 1))).toEqual(['SELECT c']);
});
