import { expect, test } from 'vitest';
import type { ReferenceExecution } from '../../../cases/memory/execute/scenario-runner.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { shrinkFinding } from './shrink-finding.ts';
import { smallerStatements } from './smaller-statements.ts';

test('a statement loses items, conditions, hints and outer queries, not part of a string', () => {
  const sql =
    "SELECT /*+ H() */ f(a, b), ', WHERE (' FROM (SELECT * FROM t) s WHERE a > 1 ORDER BY a, id";
  expect(smallerStatements(sql)).toEqual([
    'SELECT * FROM t',
    'SELECT /*+ H() */ f(a, b) FROM (SELECT * FROM t) s WHERE a > 1 ORDER BY a, id',
    "SELECT /*+ H() */ f(a, b), ', WHERE (' FROM (SELECT * FROM t) s ORDER BY a, id",
    "SELECT f(a, b), ', WHERE (' FROM (SELECT * FROM t) s WHERE a > 1 ORDER BY a, id",
    "SELECT /*+ H() */ ', WHERE (' FROM (SELECT * FROM t) s WHERE a > 1 ORDER BY a, id",
  ]);
});

test('a race that fails one time in three keeps only what it needs', async () => {
  const rowsOf = ({ setup }: Scenario): number => Number(/i < (\d+)/.exec(setup.join())?.[1] ?? 0);
  const isFaulty = (scenario: Scenario): boolean =>
    scenario.sql.includes('STDDEV') &&
    scenario.settings.includes('SET b = 2') &&
    rowsOf(scenario) >= 2000 &&
    scenario.quotaBytes < rowsOf(scenario);
  const execute = async (
    finding: ContractFinding,
    { scenario }: Pick<ReferenceExecution, 'scenario'>,
    isEnough: (rate: Rate) => boolean,
  ) => {
    const rate = { failed: 0, of: 0 };
    while (!isEnough(rate)) rate.failed += Number(++rate.of % 3 === 0 && isFaulty(scenario));
    return { rate, finding: { ...finding, scenario }, others: [] };
  };
  const server = {
    execute,
    referenceOf: async (scenario: Scenario) =>
      ({ scenario, needBytes: rowsOf(scenario) }) as ReferenceExecution,
    repeat: (finding: ContractFinding) =>
      execute(finding, { scenario: finding.scenario as Scenario }, ({ of }) => of === 20),
  };
  const scenario: Scenario = {
    setup: [
      'CREATE TABLE other (id INT)',
      'CREATE TABLE t (id INT PRIMARY KEY, k INT, n DECIMAL(9,2), KEY k (k))',
      'INSERT INTO t SELECT i, i % 7, IF(i, 1, 2) FROM numbers WHERE i < 8000',
    ],
    settings: ['SET a = 1', 'SET b = 2'],
    past: ['BEGIN', 'DELETE FROM other'],
    sql: 'SELECT * FROM (SELECT MAX(k), STDDEV(n) FROM t GROUP BY id) s',
    quotaBytes: 6000,
    event: 'KILL',
    eventAt: 5,
  };
  const shrunk = await shrinkFinding(server, { scenario } as ContractFinding, () => () => false);
  expect(shrunk).toMatchObject({ rate: { failed: 6, of: 20 }, isComplete: true });
  expect(shrunk.finding.scenario).toEqual({
    setup: [
      'CREATE TABLE t (id INT PRIMARY KEY, n DECIMAL(9,2))',
      'INSERT INTO t SELECT i, IF(i, 1, 2) FROM numbers WHERE i < 2000',
    ],
    settings: ['SET b = 2'],
    past: [],
    sql: 'SELECT STDDEV(n) FROM t GROUP BY id',
    isOrdered: false,
    quotaBytes: 1500,
  });
});
