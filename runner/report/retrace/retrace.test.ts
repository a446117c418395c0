import { expect, test } from 'vitest';
import { type CaseKind, kindNamed } from '../../cases/index.ts';
import { compose } from '../../checker/checker.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import type { Served } from '../../cluster/surface.ts';
import { planOf } from '../../commands/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../commands/mutants/mutant-recipes.ts';
import type { Retraced } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import { runInMemory } from '../../testing/run-in-memory.ts';
import { drain } from '../run/run.ts';
import { SECOND_US } from '../settings/duration.ts';
import { resolveOptions } from '../settings/options.ts';
import { composeSteps } from './compose-steps.ts';
import { retrace } from './retrace.ts';

const LEDGER = kindNamed('ledger') as CaseKind;
const OP = { index: 3, process: 1, f: 'verify', value: null, outcome: 'ok' } as const;

/** The transactions that decide the verdict of a run with a seeded defect. */
async function retraced(bug: BugName): Promise<Retraced> {
  const recipe = MUTANT_RECIPES.find(({ bugs }) => bugs[0] === bug && bugs.length === 1);
  const settings = { ...recipe?.settings, seed: recipe?.seeds[0] ?? '', bugs: [bug] };
  const plan = recipe && planOf(recipe);
  const { options, result, ops } = await runInMemory(
    settings,
    drain,
    plan,
    undefined,
    recipe?.case,
  );
  const { check } = compose(result.checks);
  const deciding = result.checks.find(({ name }) => name === check)?.ops ?? [];
  const found = await retrace(
    {
      options,
      kind: kindNamed(options.case) as CaseKind,
      ops: ops.filter(({ index }) => deciding.includes(index)),
      statement: result.memory?.worst,
      stopping: () => false,
    },
    drain,
  );
  if (found === undefined) throw new Error('the run was not replayed');
  return found;
}

test('a transfer that was reported as failed is shown with its commit on the store', async () => {
  const { steps, rows } = await retraced('client.unknownAsFail');
  expect(rows).toEqual(['bank(191)', 'bank(149)']);
  expect(steps.map(({ who, node, sql, answer }) => `${who}, ${node}: ${sql} → ${answer}`)).toEqual([
    '#68, client 2, tidb-0: BEGIN PESSIMISTIC → ok',
    '#68, client 2, tidb-0: SELECT balance FROM bank WHERE id = 191 FOR UPDATE → balance: (100)',
    '#68, client 2, tidb-0: SELECT balance FROM bank WHERE id = 149 FOR UPDATE → balance: (100)',
    '#68, client 2, tidb-0: UPDATE bank SET balance = 95 WHERE id = 191 → 1 row changed',
    '#68, client 2, tidb-0: UPDATE bank SET balance = 105 WHERE id = 149 → 1 row changed',
    '#68, client 2, tidb-0: COMMIT → Lost connection to MySQL server during query',
  ]);
  const [first, commit] = [steps[0], steps.at(-1)];
  expect(first?.data).toEqual([{ row: 'id=191, balance=100' }, { row: 'id=149, balance=100' }]);
  expect(commit?.data[0]).toEqual({ row: 'id=191, balance=100', lockedBy: '#68, client 2' });
  expect(clockMs(commit?.untilUs ?? 0)).toBe('0:00:10.900');
  expect(commit?.requests.map(({ atUs, store, text }) => [clockMs(atUs), store, text])).toEqual([
    ['0:00:10.950', 'tikv-1', 'committed bank(149), bank(191)'],
  ]);
});

test('a statement that exceeds its quota is shown with its plan', async () => {
  const calm = { accounts: 3, concurrency: 1, nemeses: [], runTimeUs: SECOND_US };
  const options = resolveOptions('ledger', { ...calm, scaleDenominator: 1024 }, () => '1');
  const columns = 'balance, posting_group_id, account_id';
  const statement = {
    node: 'tidb-0',
    beganUs: 10.5 * SECOND_US,
    endedUs: 10.6 * SECOND_US,
    sql: `SELECT ${columns} FROM ledger_accounts ORDER BY ${columns}`,
  };
  const request = { options, kind: LEDGER, ops: [], statement, stopping: () => false };
  const { plan } = (await retrace(request, drain)) ?? {};
  expect(plan?.columns).toEqual(['id', 'estRows', 'task', 'access object', 'operator info']);
  expect(plan?.rows.map(([operator]) => operator)).toEqual([
    'Projection_1',
    '└─Sort_2',
    '  └─TableReader_4',
    '    └─TableFullScan_3',
  ]);
});

test('a replica read is shown with how far the replica lagged', () => {
  const session = { id: 1 } as Session;
  const answer = {
    columns: ['total'],
    rows: [[154]],
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  };
  const statement = { session, server: 0, sql: 'SELECT 1', params: [], end: answer as QueryResult };
  const request = { region: 7, staleRead: true, body: { kind: 'cop', readTs: 5 } };
  const read = { atUs: 20, store: 'tikv-2', request, reply: {}, applied: 940, latest: 959 };
  const { steps } = composeSteps({
    ops: [{ ...OP, invokedAtUs: 10, completedAtUs: 30 }],
    statements: [
      { ...statement, atUs: 10, untilUs: 30, transaction: undefined, snapshot: undefined },
    ],
    served: [
      { ...read, leader: { node: 'tikv-0', fromUs: 0, untilUs: 30, term: 6 } } as unknown as Served,
    ],
    truth: {} as Truth,
    servers: ['tidb-0'],
  });
  expect(steps[0]?.requests).toEqual([
    {
      atUs: 20,
      store: 'tikv-2',
      sign: 'replica',
      text:
        'read region 7; it had only applied up to index 940 of 959, and ' +
        'tikv-0 had been leader of region 7 since 0:00:00.000, in term 6',
    },
  ]);
});
