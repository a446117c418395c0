import { expect, test } from 'vitest';
import { generateTables } from '../../../cases/memory/generate/tables.ts';
import { Choices } from '../../../cases/shared/choices.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { withParts } from '../../../testing/samples/with-parts.ts';
import { repetitionsFor } from './repetitions.ts';
import type { Baseline } from './script-runner.ts';
import { shrinkFinding } from './shrink-finding.ts';
import { firstCandidates, REDUCTIONS } from './smaller-scenarios.ts';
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

test('a long list loses its second half', () => {
  expect(smallerStatements('SELECT a IN (1, 2, 3, 4, 5)')).toEqual(['SELECT a IN (1, 2)']);
});

test('a variance loses the constant with which the search has rounded it', () => {
  expect(smallerStatements('SELECT FLOOR(VAR_POP(n) + 0.31830989) FROM t')).toEqual([
    'SELECT ISNULL(VAR_POP(n)) FROM t',
  ]);
});

const SCENARIO: Scenario = {
  setup: [
    'CREATE TABLE other (id INT)',
    'CREATE TABLE t (id INT PRIMARY KEY, k INT, n DECIMAL(9,2), KEY k (k))',
    'INSERT INTO t SELECT i, i % 7, IF(i, 1, 2) FROM numbers WHERE i < 8000',
  ],
  settings: ['SET a = 1', 'SET b = 2'],
  past: ['BEGIN', 'DELETE FROM other'],
  sql: 'SELECT * FROM (SELECT MAX(k), STDDEV(n) FROM t GROUP BY k, id) s',
  quotaBytes: 6000,
  event: 'KILL',
  eventAt: 5,
};

const rowsOf = ({ setup }: Scenario): number => Number(/i < (\d+)/.exec(setup.join())?.[1] ?? 0);

/** Shrinks on a server whose statements need a byte for each row, and take a second. */
function shrink(
  fails: (script: Baseline, execution: number, isWhole: boolean) => boolean,
  facts: Partial<ContractFinding> = {},
  budgetUs = Infinity,
) {
  let executions = 0;
  const server: Parameters<typeof shrinkFinding>[0] = {
    isOwn: true,
    begin() {},
    obstacleTo: () => undefined,
    nowUs: () => executions * 1e6,
    columnsOf: async () => ['c'],
    baselineOf: async ({ scenario, output }) => ({
      scenario,
      output: { ...output, rows: rowsOf(scenario) },
      plan: '',
      operators: [],
      needBytes: rowsOf(scenario),
      tookUs: 1e4,
    }),
    async execute(finding, baseline, isEnough, isWhole = false) {
      const rate = { failed: 0, of: 0 };
      for (; !isEnough(rate); executions++)
        rate.failed += Number(fails(baseline, ++rate.of, isWhole));
      const { scenario, output } = baseline;
      const { sql, quotaBytes } = scenario;
      const memoryBytes = 5000 * rowsOf(scenario);
      const example = { sql, quotaBytes, memoryBytes, ending: 'completed' } as const;
      return {
        rate,
        example,
        finding: { ...finding, scenario, ...(output && { output }) },
        others: [],
      };
    },
  };
  const finding = { signature: '', kind: 'leak', sql: SCENARIO.sql, scenario: SCENARIO, ...facts };
  return shrinkFinding(server, withParts(finding as ContractFinding), {
    budgetUs,
    stopping: () => false,
  });
}

test('the first candidate has no unused table, column, index, partition or setting', () => {
  const setup = [
    'create table digit (d int primary key)',
    'insert into digit values (0), (1)',
    'create table t (id int primary key, k int, n int, x text, key k (k), key n (n)) partition by hash (id) partitions 4',
    'insert into t select d, d % 7, if(d, 1, 2), md5(d) from digit',
    'create table t2 (id int)',
    'insert into t2 select id from t',
    'analyze table t2',
  ];
  const scenario = { ...SCENARIO, setup, past: [], sql: 'SELECT N FROM T WHERE k < 3' };
  expect(firstCandidates(scenario, 'IndexRangeScan table:t, index:k(k)')[0]).toMatchObject({
    setup: [
      ...setup.slice(0, 2),
      'create table t (id int primary key, k int, n int, key k (k))',
      'insert into t select d, d % 7, if(d, 1, 2) from digit',
    ],
    settings: [],
  });
});

test('a race that fails one time in two keeps only what it needs', async () => {
  const shrunk = await shrink(
    ({ scenario }, execution) =>
      execution % 2 === 0 &&
      /STDDEV.*id/.test(scenario.sql) &&
      scenario.settings.includes('SET b = 2') &&
      rowsOf(scenario) >= 2000 &&
      scenario.quotaBytes < rowsOf(scenario),
  );
  expect(shrunk).toMatchObject({ rate: { failed: 10, of: 20 }, isComplete: true });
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

test('a hint, further executions and parameters are each left out of a candidate', () => {
  const sql = 'SELECT STDDEV(n) FROM t LIMIT /*?*/ 5';
  const given = { ...SCENARIO, sql, protocol: 'prepared', quotaSource: 'SET_VAR', executions: 3 };
  const candidates = REDUCTIONS.flatMap((reduce) => reduce(given as Scenario, { plan: '' }));
  expect(candidates.some(({ quotaSource }) => quotaSource === undefined)).toBe(true);
  expect(candidates.some(({ executions }) => executions === undefined)).toBe(true);
  expect(candidates).toContainEqual({ ...given, sql: 'SELECT STDDEV(n) FROM t LIMIT 5' });
});

test('generated tables lose places of their row numbers, down to 1,000 rows', async () => {
  const { setup } = generateTables(new Choices(new Rng('1', 'tables')), 12_000);
  const scenario = { ...SCENARIO, setup, past: [], sql: 'SELECT MAX(n) FROM t1' };
  const shrunk = await shrink((script) => script.scenario.setup.join().includes('INTO t1'), {
    scenario,
  });
  expect(shrunk.finding.scenario?.setup.join('\n')).toMatch(
    /\+ 100 \* d2\.d AS i FROM digit d0, digit d1, digit d2\) s$/m,
  );
});

test('a quota that seldom fails gives way to the middle of the reliable range', async () => {
  const shrunk = await shrink(({ scenario }) => {
    const share = scenario.quotaBytes / rowsOf(scenario);
    return rowsOf(scenario) === 8000 && share >= 0.15 && share <= 0.45;
  });
  expect([shrunk.finding.scenario?.quotaBytes, shrunk.rate.failed]).toEqual([2400, 20]);
});

test('a wrong result is printed as a checksum, even after the budget has run out', async () => {
  const shrunk = await shrink(() => true, { kind: 'wrong result' }, 10e6);
  expect(shrunk).toMatchObject({ isComplete: false, finding: { output: { checksumOf: ['c'] } } });
  expect(shrunk.finding.scenario?.setup.join()).not.toContain('other');
});

test('a script keeps the function that its signature names', async () => {
  const shrunk = await shrink(() => true, {
    signature: 'wrong result: missing rows with variance',
  });
  expect(shrunk.finding.scenario?.sql).toMatch(/^SELECT STDDEV\(n\) FROM/);
});

test('a reduced script that fails only on older tables is not reported', async () => {
  const shrunk = await shrink(
    ({ scenario }, _, isWhole) => !isWhole || scenario.setup.join().includes('KEY k'),
  );
  expect(shrunk.finding.scenario).toEqual(SCENARIO);
  expect(shrunk.rate.failed).toBe(shrunk.rate.of);
});

test('a race that never recurs still loses its unread tables and settings', async () => {
  const settings = ["SET tidb_hash_join_version = 'legacy'", 'SET tidb_streamagg_concurrency = 3'];
  const scenario = { ...SCENARIO, past: [], settings };
  const shrunk = await shrink(() => false, { scenario, plan: 'StreamAgg_4 root' });
  expect(shrunk.finding.scenario).toMatchObject({
    setup: SCENARIO.setup.slice(1),
    settings: settings.slice(1),
  });
});

test('a setting that only the longer statement needed is removed in a second pass', async () => {
  const shrunk = await shrink(
    ({ scenario: { sql, settings } }) => !sql.includes('MAX') || settings.includes('SET a = 1'),
    { signature: 'wrong result: missing rows with variance' },
  );
  expect(shrunk.finding.scenario?.settings).toEqual([]);
});

test('an ignored quota keeps enough rows for a peak well above its bound', async () => {
  const shrunk = await shrink(({ scenario }) => rowsOf(scenario) >= 2000, {
    kind: 'excess memory',
  });
  expect(rowsOf(shrunk.finding.scenario as Scenario)).toBe(4000);
});

test('a defect that met a storage which others had filled gets a script without any', async () => {
  const scenario = { ...SCENARIO, server: { tmpStorageQuotaBytes: 48_000 } };
  const shrunk = await shrink((script) => script.scenario.server?.tmpStorageQuotaBytes === 1, {
    scenario,
  });
  expect(shrunk.rate).toEqual({ failed: 20, of: 20 });
});

test('the rarer a finding, the more repetitions must pass before it counts as gone', () => {
  const rates = [20, 4, 1, 0].map((failed): Rate => ({ failed, of: 20 }));
  expect([...rates, undefined].map(repetitionsFor)).toEqual([20, 29, 185, 20, 20]);
});
