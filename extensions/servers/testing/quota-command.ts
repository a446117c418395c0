import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect } from 'vitest';
import type { ProfileName } from '../../../cluster/shared/profiles.ts';
import type { QuotaReport } from '../../../reports/model/quota-sweep.ts';
import { MysqlSession } from '../../../runner/mysql-client/mysql-session.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { DataFolder } from '../../serve/data-folder.ts';
import { HURRY_US } from '../../serve/hurry.ts';
import { liveWorld, serve } from '../../serve/serve.ts';

export const SETUP = `
  CREATE TABLE digit (d INT PRIMARY KEY);
  INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
  CREATE TABLE visit (id INT PRIMARY KEY, device CHAR(32) NOT NULL);
  INSERT INTO visit SELECT id, MD5(id) FROM (
    SELECT a.d + 10 * b.d + 100 * c.d + 1000 * d.d AS id
    FROM digit a, digit b, digit c, digit d WHERE d.d < 6) ids;`;
export const GROUPS =
  'SELECT /*+ HASH_AGG() */ device, MAX(device), COUNT(*) FROM visit GROUP BY device';
export const SORT = 'SELECT device FROM visit ORDER BY device';

/** A server whose database `test` has the tables of `SETUP`. */
async function startServer(
  folder: string,
  stops: (() => unknown)[],
  bugs: string[],
  profile: ProfileName,
  setup: string,
) {
  const data = new DataFolder(expect.unreachable);
  data.open(folder, '1');
  const cluster = { seed: '1', tidb: 1, tikv: 1, pd: 1, scaleDenominator: 1, onBroken() {} };
  const world = await liveWorld({ ...cluster, profile, bugs, dataFolder: data.path });
  const serving = await serve({
    world: async () => world,
    host: '127.0.0.1',
    port: 0,
    hurryUs: HURRY_US,
    account: { user: 'root', password: '', plugin: 'mysql_native_password' },
    log: (node, line) => data.log(node, line),
    record: (...file) => data.record(...file),
    say() {},
  });
  const { port } = serving;
  const session = await MysqlSession.open({
    host: '127.0.0.1',
    port,
    user: 'root',
    connectTimeout: 0,
  });
  stops.push(
    () => session.close(),
    () => serving.stop(),
  );
  await session.execute(setup);
  const target = `--target=mysql://root@127.0.0.1:${port}/test`;
  const files = [
    `--log=${data.path}/tidb-0/tidb.log`,
    `--tmp-storage-path=${data.path}/tidb-0/tmp-storage`,
  ];
  const valuesOf = async (sql: string) => (await session.execute(sql)).rows.flat();
  return {
    port,
    target,
    flags: [target, ...files, '--yes'],
    valuesOf,
    source: world.cluster.source,
  };
}

/** Runs `wavetank quota` against served clusters. Call it at the top of a test file. */
export function quotaCommand() {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-quota-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const stops: (() => unknown)[] = [];
  afterEach(async () => {
    for (const stop of stops.splice(0)) await stop();
  });

  const server = (bugs: string[] = [], profile: ProfileName = 'v8.5.0', setup = SETUP) =>
    startServer(folder, stops, bugs, profile, setup);

  function quota(sql: string, ...flags: readonly string[]) {
    writeFileSync(join(folder, 'query.sql'), sql);
    return wavetankIn(folder, 'quota', 'query.sql', ...flags);
  }

  async function sweep(sql: string, ...flags: readonly string[]) {
    const { stdout, stderr, exitCode } = await quota(sql, ...flags, '--json');
    expect(stdout, stderr).not.toBe('');
    const report: QuotaReport = JSON.parse(stdout);
    expect(report.exitCode).toBe(exitCode);
    const executions = report.targets.flatMap((target) => target.executions);
    const checks = report.targets.flatMap((target) => target.checks);
    const invalid = checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name);
    return { ...report, stdout, executions, checks, invalid };
  }

  return { folder, stops, server, quota, sweep };
}
