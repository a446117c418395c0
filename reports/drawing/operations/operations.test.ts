import { expect, test } from 'vitest';
import type { Op } from '../../../checker/history.ts';
import type { ReportedCheck } from '../../model/run-report.ts';
import { statementsInValue } from './context.ts';
import { indicesToEmbed, OPERATIONS_EMBEDDED, shortened } from './excerpt.ts';
import { operationFilter } from './filter.ts';
import { listed } from './listed.ts';

const POSTING = { group: '1313819423612087808', a: 7, b: 70, amount: 3, cidA: 1, cidB: 2 };
const HISTORY: Op[] = (
  [
    ['transfer', 'ok', { ...POSTING, balances: [0, 5] }, { txn: { startTs: 500, commitTs: 510 } }],
    ['transfer', 'fail', { ...POSTING, group: '9', a: 1, cidB: null }, { error: '9005 No region' }],
    ['txn', 'info', [['append', 7, 1]], {}],
    ['write', 'ok', [1, 7], { startTs: 510 }],
    ['order', 'ok', { id: 'Tea', n: 7 }, {}],
  ] as const
).map(([f, outcome, value, more], index) => ({
  ...{ index, process: 10 + index, f, outcome, value, ...more },
  ...{ invokedAtUs: index * 1e6, completedAtUs: index * 1e6 + 500_000 },
}));

test.each([
  ['', [0, 1, 2, 3, 4]],
  ['transfer #1', [1]],
  ['operation 2', [2]],
  ['acc7', [0, 2]],
  ['account 70 failed', [1]],
  ['ledger_accounts(acc70, 4)', [0, 1]],
  ['key 1', [1, 3]],
  ['stock(tea)', [4]],
  ['client 12', [2]],
  ['start_ts 510', [3]],
  ['commit_ts 510', [0]],
  ['510', [0, 3]],
  ['…7808', [0]],
  ['unknown', [2]],
  ['9005', [1]],
  ['0:00:01.200', [1]],
  ['0:00:01.700', []],
  ['0:00:01..0:00:03', [1, 2, 3]],
  ['ledger.acked-present', [0]],
])('the search %j finds the operations %j', (search, indices) => {
  const all = HISTORY.map((op) => listed(op, op.index === 0 ? ['ledger.acked-present'] : []));
  expect(all.filter(operationFilter(search)).map(({ op }) => op.index)).toEqual(indices);
});

test('the statements of a transfer end where its value does', () => {
  const verbs = HISTORY.map((op) => statementsInValue(op).map((sql) => sql.split(' ')[0]));
  expect(verbs.slice(0, 3)).toEqual([
    ['BEGIN', 'SELECT', 'SELECT', 'INSERT', 'COMMIT'],
    ['BEGIN', 'SELECT', 'SELECT'],
    [],
  ]);
});

test('a long history is embedded around each affected operation, and from its start', () => {
  const affected = { total: 2, unit: 'transfer', ops: [70_000, 90_000] };
  const check: ReportedCheck = { name: 'c', verdict: 'invalid', cause: '', ops: [], affected };
  const indices = indicesToEmbed({ checks: [check] });
  expect(indices).toHaveLength(OPERATIONS_EMBEDDED);
  expect(indices).toEqual(expect.arrayContaining([0, 69_900, 70_000, 90_000, 90_100]));
});

test('a long value says how much of it is left out', () => {
  const { value } = shortened({ ...(HISTORY[0] as Op), value: { rows: Array(1000).fill(1) } });
  expect(value).toEqual({ rows: [...Array(50).fill(1), '… 950 more'] });
});
