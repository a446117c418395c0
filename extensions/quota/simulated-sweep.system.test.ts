/** `wavetank quota` over `mysql://`, with a served cluster in the role of the user's server. */

import { expect, test, vi } from 'vitest';
import { quotaCommand, SETUP, SORT } from '../servers/testing/quota-command.ts';

const ENDLESS = 'SELECT COUNT(*) FROM visit a, visit b, visit c WHERE a.id + b.id > c.id';
/** MD5(0), a value in the result. */
const DEVICE = 'cfcd208495d565ef66e7dff9f98764da';

const { server, quota, sweep } = quotaCommand();

test('on v8.5.0 the query spills, is cancelled, and passes every check', async () => {
  const { flags, valuesOf } = await server();
  const { exitCode, executions, checks, targets, stdout } = await sweep(
    SORT,
    ...flags,
    '--rounds=1',
  );
  expect(exitCode).toBe(0);
  expect(new Set(executions.map(({ ending }) => ending))).toEqual(
    new Set(['completed', 'spilled', 'cancelled']),
  );
  expect(checks.filter(({ examined }) => examined === 0)).toEqual([]);
  expect(targets[0]).toMatchObject({ notExamined: [], version: 'simulated TiDB v8.5.0' });
  const tried = new Set(executions.flatMap(({ remedy }) => remedy ?? []));
  expect(tried.size + (targets[0]?.untriedRemedies?.length ?? 0)).toBe(4);
  expect(stdout).not.toContain(DEVICE);
  expect(await valuesOf('SELECT @@global.tidb_mem_quota_query')).toEqual([String(2 ** 30)]);
});

test.each([
  ['mem.sortPartitionLost', 'quota.same-answer'],
  ['mem.tmpFileKept', 'quota.no-leak'],
  ['mem.cancelEndsTransaction', 'quota.clean-cancel'],
  ['mem.quotaDropsConnection', 'quota.no-panic'],
  ['mem.cancelUntyped', 'quota.no-panic'],
  ['mem.killSignalKept', 'quota.clean-cancel'],
])('the seeded defect %s violates %s', async (bug, check) => {
  const { invalid } = await sweep(
    SORT,
    ...(await server([bug])).flags,
    '--rounds=1',
    '--no-remedies',
  );
  expect(invalid).toEqual([check]);
});

test('the search between two quotas finds the spill that returns wrong values', async () => {
  const { flags } = await server(['mem.hashAggSpill.wrongResult']);
  const sql = 'SELECT /*+ HASH_AGG() */ LEFT(device, 3), COUNT(*) FROM visit GROUP BY 1';
  const { cause, executions } = await sweep(sql, ...flags, '--rounds=1', '--no-remedies');
  expect(cause).toMatch(/the same number of rows \(\d+\), with other values/);
  const spills = executions.filter(({ ending }) => ending === 'spilled');
  expect(spills.filter(({ quotaBytes }) => Number.isInteger(Math.log2(quotaBytes)))).toEqual([]);
});

test('the seeded defect mem.cancelTooLate violates quota.enforced', async () => {
  const { flags } = await server(['mem.cancelTooLate']);
  const sql = 'SELECT COUNT(DISTINCT REPEAT(device, 125)) FROM visit';
  expect((await sweep(sql, ...flags, '--rounds=1', '--no-remedies')).invalid).toEqual([
    'quota.enforced',
  ]);
});

test('the result says that spilling is off, and that no spill was compared', async () => {
  const { flags, valuesOf } = await server();
  await valuesOf('SET GLOBAL tidb_enable_tmp_storage_on_oom = OFF');
  const { stdout } = await quota(`USE test; ${SORT}`, ...flags, '--rounds=1', '--no-remedies');
  expect(stdout).toContain('tidb_enable_tmp_storage_on_oom is off: turn it on');
  expect(stdout).toMatch(/✓ valid\n.*, but no spilled result was compared/);
});

test("the time limit of an old server is not taken for another session's KILL", async () => {
  const { target, valuesOf } = await server([], 'v6.5.0');
  await valuesOf('SET GLOBAL max_execution_time = 100');
  const { executions, cause } = await sweep(ENDLESS, target, '--yes');
  expect(executions).toMatchObject([
    { ending: 'timed out', error: expect.stringMatching(/^1317 /) },
  ]);
  expect(cause).toContain("raise the server's max_execution_time");
});

test('tables with a foreign key are dropped at once, and what was ignored is named', async () => {
  const { target, valuesOf } = await server([], 'v8.5.0', 'SELECT 1');
  const file = `USE test; CREATE TABLE a (id INT PRIMARY KEY);
    CREATE TABLE b (id INT, FOREIGN KEY (id) REFERENCES a (id)); SELECT * FROM b`;
  const { ignored } = await sweep(file, target, '--yes', '--rounds=1', '--no-remedies');
  expect(ignored).toEqual([expect.stringMatching(/^line 1: USE/)]);
  expect(await valuesOf('SHOW DATABASES')).not.toContain('wavetank_quota');
  expect(await valuesOf('SHOW TABLES')).toEqual([]);
});

test('the seeded defect mem.cancelHangs violates quota.ends, and ends the sweep', async () => {
  const { flags } = await server(['mem.cancelHangs']);
  const limits = ['--from=1KB', '--timeout=1s', '--kill-timeout=200ms'];
  const { invalid, executions } = await sweep(SORT, ...flags, ...limits);
  expect(invalid).toEqual(['quota.ends']);
  expect(executions.map(({ ending }) => ending)).toEqual(['hung']);
});

test('a remedy is named only if every round completed with it', async () => {
  const { flags } = await server();
  const sql = 'SELECT /*+ HASH_AGG() */ device, GROUP_CONCAT(device) FROM visit GROUP BY device';
  const { targets, executions } = await sweep(sql, ...flags, '--rounds=1');
  const tried = executions.filter(({ remedy }) => remedy !== undefined);
  const failed = tried.filter(({ ending }) => ending === 'cancelled').map(({ remedy }) => remedy);
  expect(targets[0]?.remedies.map(({ setting }) => setting)).toEqual([
    'tidb_executor_concurrency=1',
  ]);
  expect(failed).toContain('tidb_distsql_scan_concurrency=1');
});

test('Ctrl-C kills the running statement, and the result is still printed', async () => {
  const { flags, valuesOf } = await server();
  const running = () =>
    valuesOf("SELECT id FROM information_schema.processlist WHERE info LIKE '/* wavetank%'");
  const others = process.listeners('SIGINT');
  const swept = sweep(ENDLESS, ...flags);
  await vi.waitUntil(async () => (await running()).length > 0, { timeout: 60_000 });
  for (const listener of process.listeners('SIGINT'))
    if (!others.includes(listener)) listener('SIGINT');
  expect(await swept).toMatchObject({
    exitCode: 3,
    interrupted: true,
    executions: [{ ending: 'interrupted' }],
  });
  await vi.waitUntil(async () => (await running()).length === 0, { timeout: 60_000 });
});

test("setup runs only in Wavetank's own database, and only after confirmation", async () => {
  const { target, valuesOf } = await server();
  const setup = 'CREATE TABLE visit (device INT); INSERT INTO visit VALUES (1);';
  expect(await quota(setup + SORT, target)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('add --yes'),
  });
  const outside = await quota(`${setup} DELETE FROM test.visit; ${SORT}`, target, '--yes');
  expect(outside.stderr).toContain('test is another database');
  expect(
    await valuesOf(
      "SELECT 1 FROM information_schema.statements_summary WHERE query_sample_text LIKE '/* wave%'",
    ),
  ).toEqual([]);
  const { executions } = await sweep(setup + SORT, target, '--yes', '--no-remedies');
  expect(executions[0]?.rows).toBe(1);
  expect(await valuesOf('SELECT COUNT(*) FROM test.visit')).toEqual([6000]);
  expect(await valuesOf('SHOW DATABASES')).not.toContain('wavetank_quota');
  const misspelt = await quota('SELECT * FROM visits', target, '--yes');
  expect(misspelt).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/query\.sql:1: .* 1146 /),
  });
});

test('without a target it is an estimate, and gives no advice on settings', async () => {
  const { exitCode, stdout } = await quota(SETUP + SORT, '--rounds=1');
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^✓ valid \(estimate\).*This is an estimate.*spilled.*cancelled/s);
  expect(stdout).not.toMatch(/tidb_|remed/);
  expect((await quota(SORT)).stderr).toContain('the simulation has no tables');
});
