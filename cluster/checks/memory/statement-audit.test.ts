import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { render } from '../../../rules/render.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import type { BugName } from '../../shared/bugs.ts';
import type { FaultPointName } from '../../shared/fault-points.ts';
import { PROFILE_NAMES, type ProfileName } from '../../shared/profiles.ts';
import { SpillDiskAction } from '../../tidb/memory/actions/spill-disk-action.ts';
import type { Holder } from '../../tidb/memory/audit/holders.ts';

const ROWS = 500;
const SORT = 'SELECT s FROM t ORDER BY s DESC';
const JOIN = 'SELECT /*+ HASH_JOIN(a, b) */ MAX(a.s), MAX(b.s) FROM t a JOIN t b ON a.k = b.id';
const GROUPS = 'SELECT /*+ HASH_AGG() */ CONCAT(s, k), MAX(s) FROM t GROUP BY 1';
const INDEX_JOIN = 'SELECT /*+ INL_JOIN(b) */ MAX(a.s), MAX(b.s) FROM t a JOIN t b ON b.id = a.k';

/** A statement for each holder. A new holder does not compile until it has one. */
const STATEMENTS: Readonly<Record<Holder, string>> = {
  responses: 'SELECT s FROM t',
  lookup: 'SELECT /*+ USE_INDEX(t, k) */ s FROM t WHERE k < 9',
  container: 'SELECT /*+ MERGE_JOIN(a, b) */ MAX(b.s) FROM t a JOIN t b ON a.id = b.k',
  file: 'WITH RECURSIVE c AS (SELECT id, s FROM t UNION SELECT id, s FROM c) SELECT MAX(s) FROM c',
  'join-table': JOIN,
  'join-batch': INDEX_JOIN,
  'semi-join': 'SELECT id FROM t a WHERE NOT EXISTS (SELECT 1 FROM t b WHERE b.k = a.id)',
  'set-difference': 'SELECT id FROM t EXCEPT SELECT k FROM t',
  subquery: 'SELECT id IN (SELECT b.id + a.k FROM t b WHERE b.id < 9) FROM t a WHERE id < 3',
  sort: SORT,
  'top-n': `${SORT} LIMIT 300`,
  'hash-groups': GROUPS,
  'projected-chunks': 'SELECT SUM(DISTINCT k) FROM t',
  'stream-group': 'SELECT /*+ STREAM_AGG() */ COUNT(DISTINCT s), JSON_ARRAYAGG(id) FROM t',
  'dml-input': "UPDATE t SET s = CONCAT(s, 'y') WHERE id < 9",
  'write-buffer': 'DELETE FROM t WHERE id = 0',
};

/** A cluster with a table `t` of 500 rows. */
async function open(profile: ProfileName, bugs: BugName[] = []) {
  const server = new SimulatedSql(profile, 1, 1, bugs);
  const session = await server.connect();
  const run = (sql: string) => server.execute(session, sql);
  await run('CREATE TABLE t (id BIGINT PRIMARY KEY, k BIGINT, s VARCHAR(200), KEY (k))');
  const rows = Array.from({ length: ROWS }, (_, id) => `(${id}, ${id % 50}, REPEAT(${id}, 40))`);
  await run(`INSERT INTO t VALUES ${rows.join()}`);
  const { audit } = server.memory;
  const failures = () =>
    audit.collector.violations.map(
      ({ rule, message }) => `${rule.split('.').at(-1)}: ${render(message).replace(/^.*?: /, '')}`,
    );
  const { points } = server.cluster.world;
  const turnOn = (point: FaultPointName) =>
    points.impose(point, { point, percent: 100, delayUs: 0 });
  return { server, run, audit, failures, points, turnOn };
}

test.each(PROFILE_NAMES)('every holder is audited, and is right, on %s', async (profile) => {
  const { run, audit, failures } = await open(profile);
  const unaudited: string[] = [];
  for (const [name, sql] of Object.entries(STATEMENTS)) {
    const holder = name as Holder;
    await run(`SET tidb_mem_quota_query = ${holder === 'file' ? 150_000 : 2 ** 30}`);
    const before = audit.comparisons.get(holder);
    await run(sql).catch((error: unknown) => expect(holder, String(error)).toBe('file'));
    if (audit.comparisons.get(holder) === before) unaudited.push(holder);
  }
  // The write buffer is tracked from v6.4.
  expect(unaudited).toEqual(profile === 'v5.5.0-nightly' ? ['write-buffer'] : []);
  expect(failures()).toEqual([]);
  expect([...audit.exemptions]).toContain('the hash table of a CTE with UNION DISTINCT');
});

test.each<readonly [BugName, string, number, RegExp]>([
  ['mem.mapGrowthNotCharged', GROUPS, 0, /^held: HashAgg_\d+ held \d+ bytes for its groups/],
  ['mem.sortReleasesEarly', SORT, 0, /^held: Sort_\d+ .* returning rows, but had reported 0 bytes/],
  ['mem.trackerDetached', JOIN, 0, /^tree: .* was not attached below the statement's/],
  ['mem.spillActionLost', JOIN, 0, /^chain: HashJoin_\d+ held rows without a spill action/],
  ['mem.cancelTooEarly', SORT, 0, /^chain: .* began with no action on its quota, not "cancel"/],
  ['mem.writeOvershoots', "INSERT INTO t VALUES (-1, 0, '')", 100, /^overshoot: .* ran no action/],
  ['mem.spillRequestIgnored', SORT, 20_000, /^spill: Sort_\d+ kept taking input/],
  ['mem.sessionUnwatched', SORT, 0, /^trigger: .* but was last checked at 0/],
  ['mem.killSignalKept', SORT, 100, /^session: .* the kill signal was still set/],
])('the audit names the cause of %s', async (bug, sql, quota, message) => {
  const { run, failures } = await open('v8.5.0', [bug]);
  await run(`SET tidb_mem_quota_query = ${quota}`);
  await run(sql).catch(() => {});
  expect(failures().at(-1)).toMatch(message);
});

test('a defect that first shows late in a long run is found in its first statement', async () => {
  const { run, audit, failures } = await open('v8.5.0', ['mem.sortReleasesEarly']);
  audit.statements = 1_000_000;
  expect(failures()).toEqual([]);
  await run(SORT);
  expect(failures()).toEqual([expect.stringMatching(/^held: Sort/)]);
});

test.each(['v6.5.0', 'v8.5.0'] as const)(
  'tiny chunks and early spills change no result, and are no breach, on %s',
  async (profile) => {
    const { server, run, failures, points, turnOn } = await open(profile);
    const queries = Object.values(STATEMENTS).filter((sql) => /^(SELECT|WITH)/.test(sql));
    const results = async () => {
      const all: string[][] = [];
      for (const sql of queries) all.push((await run(sql)).rows.map(String).sort());
      return all;
    };
    const expected = await results();
    for (const point of ['sql.tiny-chunk', 'sql.tiny-batch', 'memory.early-spill'] as const) {
      turnOn(point);
    }
    expect(await results()).toEqual(expected);
    expect(failures()).toEqual([]);
    expect(Object.keys(server.memory.counts)).toEqual(['forced-spill']);
    const paths = ['sql.merge-runs', 'sql.spilled-rows-by-number', 'memory.spill-after-reset'];
    expect([...points.counts.keys()]).toEqual(expect.arrayContaining(paths));
  },
);

test('a HashAgg without groups offers nothing to spill, so a cancellation is needed', async () => {
  const { server, run } = await open('v8.5.0');
  await run('SET tidb_executor_concurrency = 1, tidb_mem_quota_query = 800');
  await expect(run(GROUPS)).rejects.toMatchObject({ code: 8175 });
  expect(server.memory.actions[0]?.untried).toEqual([{ action: 'agg-spill', bytes: 0 }]);
});

describe('a recursive CTE that refills a container in each iteration', () => {
  const WALK =
    'WITH RECURSIVE w (n, s) AS (SELECT 1, s FROM t WHERE id < 3 ' +
    'UNION ALL SELECT n + 1, s FROM w WHERE n < 200) SELECT COUNT(s) FROM w';

  test.each(PROFILE_NAMES)('spills its result or is cancelled on %s', async (profile) => {
    for (const quota of [2000, 500_000]) {
      const { server, run, failures } = await open(profile);
      await run(`SET tidb_mem_quota_query = ${quota}`);
      await run(WALK).catch((error: unknown) => expect(String(error)).toMatch(/memory/i));
      expect(server.memory.peakTracked).toBeLessThan(quota + 2 ** 20);
      expect(failures()).toEqual([]);
    }
  });

  test('fails the audit if those spills take every trigger', async () => {
    const action = SpillDiskAction.prototype as unknown as {
      isFutile(): boolean;
      callFallback(): unknown;
    };
    vi.spyOn(action, 'isFutile').mockReturnValue(false);
    vi.spyOn(action, 'callFallback').mockReturnValue([]);
    onTestFinished(() => void vi.restoreAllMocks());
    const { run, failures } = await open('v8.5.0');
    await run('SET tidb_mem_quota_query = 500000');
    await run(WALK);
    expect(failures().at(-1)).toMatch(/^spill: .* through 65 spills that could not end the breach/);
  });
});

describe('an operator tracks', () => {
  test('the buffer and the sort keys of a GROUP_CONCAT with DISTINCT or ORDER BY', async () => {
    const { server, run, failures } = await open('v8.5.0');
    const peakOf = async (aggregate: string) => {
      await run(`SELECT ${aggregate} FROM t`);
      return server.memory.peakTracked;
    };
    const distinct = await peakOf('COUNT(DISTINCT s)');
    const concatenated = await peakOf('GROUP_CONCAT(DISTINCT s)');
    expect(concatenated).toBeGreaterThan(distinct + 40 * ROWS);
    const ordered = await peakOf('GROUP_CONCAT(DISTINCT s ORDER BY s)');
    expect(ordered).toBeGreaterThan(concatenated + 40 * ROWS);
    expect(failures()).toEqual([]);
  });

  test('the outer rows of an index join while their batch fills', async () => {
    const { server, run } = await open('v8.5.0');
    await run('SET tidb_mem_quota_query = 75000');
    await expect(run(INDEX_JOIN)).rejects.toMatchObject({ code: 8175 });
    expect(server.memory.actions).toMatchObject([{ action: 'cancel', isIdle: false }]);
  });

  test('nothing for the handles of an earlier lookup task that found no row', async () => {
    const { run, audit, failures, turnOn } = await open('v8.5.0');
    turnOn('sql.tiny-chunk');
    turnOn('sql.tiny-batch');
    const { rows } = await run(`${STATEMENTS.lookup} AND s = REPEAT(458, 40)`);
    expect(rows).toHaveLength(1);
    expect(audit.comparisons.get('lookup')).toBeGreaterThan(1);
    expect(failures()).toEqual([]);
  });

  test('nothing for the last rows that a TopN has spilled', async () => {
    const { server, run, failures } = await open('v8.5.0');
    await run('SET tidb_mem_quota_query = 100000');
    await run(`SELECT s FROM t ORDER BY CONCAT(s, LAST_INSERT_ID()) LIMIT ${ROWS}`);
    expect(server.memory.counts).toEqual({ 'sort-spill': 1 });
    expect(failures()).toEqual([]);
  });

  test('nothing for the writes of an attempt that a lock conflict has undone', async () => {
    const { server, run, failures } = await open('v8.5.0');
    const other = await server.connect();
    await server.execute(other, 'BEGIN');
    await server.execute(other, 'UPDATE t SET k = 1 WHERE id = 50');
    await run('BEGIN');
    const waiting = run("UPDATE t SET s = '' WHERE k = 0");
    await server.cluster.advanceTo(server.nowUs + 100_000);
    await other.execute('COMMIT');
    expect((await waiting).affectedRows).toBe(9);
    expect(failures()).toEqual([]);
  });
});
