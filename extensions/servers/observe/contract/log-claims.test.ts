import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { SECOND_US } from '../../../../base/time-units.ts';
import { ContractChecker } from '../../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { ClientReports } from '../../../../runner/phases/client-reports.ts';
import type { MysqlSource, RealSession } from '../../connect/mysql-source.ts';
import { ServerLog } from '../../logs/server-log.ts';
import type { Servers } from '../../start/servers.ts';
import { RealContract } from './real-contract.ts';

/** Issue 63052, as a real server has logged it. */
const PANIC = readFileSync(
  new URL('../evidence/testdata/session-panic.log', import.meta.url),
  'utf8',
).trim();
const ID = '2097624';
const HOOK = 'session panic: session.session.SetMemoryFootprintChangeHook';

/** `clientConn.Run` sends the value of the panic as an error, and then closes the connection. */
const LOST: ExecutionRecord = {
  sql: 'SELECT * FROM t FOR UPDATE',
  quotaBytes: 5000,
  ending: 'failed',
  error: '1105 [executor:1317]Query execution was interrupted',
  session: 'closed',
};
const DROPPED: ExecutionRecord = { sql: 'SELECT 1', quotaBytes: 5000, ending: 'disconnected' };
const JOINED = [{ signature: HOOK, sql: LOST.sql, count: 1, isExpected: true }];
const APART = [
  { signature: 'session panic: connection lost', sql: DROPPED.sql, isExpected: false },
  { signature: HOOK, sql: '' },
];

/** Two servers, with a log file each or with one collected log. */
async function clusterWith(kind: string) {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-claims-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fileOf = (server: number): string => join(folder, `${server}.log`);
  const logFiles = [0, 1].map(fileOf);
  for (const path of logFiles) writeFileSync(path, '');
  let [nowUs, nextId] = [0, ID];
  const reports = new ClientReports({ nowUs: () => nowUs, nodes: () => [] });
  const session = { execute: async () => ({ rows: [[nextId]] }), isInTransaction() {}, close() {} };
  const logs = [0, 1].map((at) => new ServerLog(`tidb-${at}`));
  const contract = await RealContract.open(
    { nodeCount: 2 } as MysqlSource,
    { logs, nodes: [] } as unknown as Servers,
    kind === 'file' ? { logFiles } : {},
    (at) => ({
      name: `tidb-${at}`,
      reports,
      connect: async () => session as unknown as RealSession,
    }),
  );
  const wait = (): void => {
    contract.collect(false);
    nowUs += 600 * SECOND_US;
    contract.collect(false);
  };
  return {
    contract,
    reports,
    wait,
    async connect(id = ID, server = 1) {
      nextId = id;
      return (await contract.connect(server)).observed;
    },
    log(line = PANIC, server = 1): void {
      if (kind === 'file') appendFileSync(fileOf(server), `${line}\n`);
      else logs[server]?.push(line);
      wait();
    },
    findings() {
      contract.collect(true);
      const checker = new ContractChecker({
        expectedFindings: ['known-tidb-defects'],
        version: 'v8.5.3',
      });
      for (const { record, untilUs } of reports.records) checker.add(record, untilUs);
      return checker.groups.findings();
    },
  };
}

describe.each(['file', 'collected'])('with a %s log', (kind) => {
  test('a panic is joined with a lost connection that is reported minutes later', async () => {
    const cluster = await clusterWith(kind);
    const connection = await cluster.connect();
    cluster.log();
    await connection.report(Promise.resolve(LOST));
    expect(cluster.findings()).toMatchObject(JOINED);
  });

  test('a lost connection is joined with a panic that is read minutes later', async () => {
    const cluster = await clusterWith(kind);
    await (await cluster.connect()).report(Promise.resolve(LOST));
    cluster.wait();
    cluster.log();
    expect(cluster.reports.records).toHaveLength(1);
    expect(cluster.findings()).toMatchObject(JOINED);
  });

  test.each([
    ['exclusiveAccess', 0],
    ['sharedAccess', 1],
  ] as const)('a search with %s does not blame its next statement', async (name, server) => {
    const cluster = await clusterWith(kind);
    const access = cluster.contract[name]({});
    await access.connect();
    const record = { ...LOST, ...(await access.aftermath(ID, LOST)) };
    expect(cluster.contract.defer({ record, fromUs: 0, untilUs: 0 })).toBe(true);
    cluster.log(PANIC, server);
    expect(await access.aftermath('8', DROPPED)).toMatchObject({ panics: [] });
    expect(cluster.findings()).toMatchObject(JOINED);
  });

  test.each([
    ['another connection', '8'],
    ['a later connection with the same id', ID],
  ])('a panic does not explain the loss of %s', async (_, id) => {
    const cluster = await clusterWith(kind);
    await cluster.connect();
    cluster.log();
    await (await cluster.connect(id)).report(Promise.resolve(DROPPED));
    expect(cluster.findings()).toMatchObject(APART);
  });

  test("a worker's panic waits for its statement, and no later statement takes it", async () => {
    const cluster = await clusterWith(kind);
    const value = 'Agg spill encounters an unexpected interface type!';
    const sql = 'SELECT JSON_ARRAYAGG(a) FROM t GROUP BY b';
    const [slow, later] = [await cluster.connect(), await cluster.connect('8')];
    const execute = async (): Promise<ExecutionRecord> => {
      await Promise.resolve();
      cluster.log(
        `[2026/05/01 10:00:00.000 +00:00] [ERROR] [agg_util.go:1] ["parallel hash aggregation panicked"] [error="${value}"] ` +
          '[stack="runtime.gopanic\\n\\tpanic.go:1\\ngithub.com/pingcap/tidb/pkg/util/serialization.SerializeInterface\\n\\tserialization_util.go:1"]',
      );
      await later.report(Promise.resolve({ ...DROPPED, ending: 'cancelled' }));
      return { ...LOST, sql, error: `1105 ${value}`, session: 'usable' };
    };
    await slow.report(execute());
    expect(cluster.findings()).toMatchObject([{ sql, count: 1, isExpected: true }]);
  });
});

test.each([
  ['an earlier connection with the same id', 1],
  ['a connection with the same id on another server', 0],
])('a panic in a file does not explain the loss of %s', async (_, server) => {
  const cluster = await clusterWith('file');
  await (await cluster.connect(ID, server)).report(Promise.resolve(DROPPED));
  await cluster.connect();
  cluster.log();
  expect(cluster.findings()).toMatchObject(APART);
});
