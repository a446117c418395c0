import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import type { ProfileName } from '../../shared/profiles.ts';
import type { ForcedEvent } from './allocation-probe.ts';

const QUERY =
  'SELECT /*+ HASH_JOIN(a, b), HASH_AGG() */ a.s, MAX(b.s) FROM t a JOIN t b ON a.id = b.id ' +
  'GROUP BY a.s ORDER BY 1';

/** Runs the query without an event, and then with one at each of its allocations. */
async function atEveryAllocation(profile: ProfileName, kind: ForcedEvent['kind']) {
  const server = new SimulatedSql(profile);
  const session = await server.connect();
  const run = (sql: string) => server.execute(session, sql);
  await run('CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(40))');
  await run(`INSERT INTO t VALUES ${[1, 2, 3, 4, 5, 6].map((id) => `(${id}, MD5(${id}))`)}`);
  await run('SPLIT TABLE t BY (3), (5)');
  await run('SET tidb_distsql_scan_concurrency = 1');
  const probed = async (forced?: ForcedEvent) => {
    const probe = server.cluster.memoryControl.probe(session.id, forced);
    return { probe, response: await run(QUERY).then(({ rows }) => rows.join(), String) };
  };
  const reference = await probed();
  const executions = [];
  for (let allocation = 1; allocation <= reference.probe.allocations; allocation++)
    executions.push(await probed({ kind, allocation }));
  expect(executions.length).toBeGreaterThan(20);
  expect(server.memory.audit.collector.violations).toEqual([]);
  return { reference, executions };
}

test('a forced cancellation ends a statement at any allocation, and leaves nothing', async () => {
  const { executions } = await atEveryAllocation('v8.5.0', 'cancellation');
  for (const { response } of executions) expect(response).toMatch(/allowed memory limit/);
  expect(new Set(executions.map(({ probe }) => probe.memoryBytes)).size).toBeGreaterThan(10);
});

test.each(['v5.5.0-nightly', 'v8.5.0'] as const)(
  'a forced spill at any allocation leaves the result as it is, on %s',
  async (profile) => {
    const { reference, executions } = await atEveryAllocation(profile, 'spill');
    expect(reference.probe.diskBytes).toBe(0);
    for (const { response } of executions) expect(response).toBe(reference.response);
    const spilled = executions.filter(({ probe }) => probe.wasForced && probe.diskBytes > 0);
    expect(spilled.length).toBeGreaterThan(executions.length / 2);
  },
);
