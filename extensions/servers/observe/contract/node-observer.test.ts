import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { endingOf } from '../../../../cases/shared/pressure/executor.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import { ContractChecker } from '../../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { markKnownDefects } from '../../../../checker/contract/known-defects.ts';
import { ConnectionLost, SqlError } from '../../../../cluster/shared/errors.ts';
import { ClientReports } from '../../../../runner/phases/client-reports.ts';
import type { RealSession } from '../../connect/mysql-source.ts';
import { ServerLog } from '../../logs/server-log.ts';
import { ServerMonitor } from '../evidence/server-monitor.ts';
import { SpillWatch } from '../evidence/spill-watch.ts';
import { openObserved } from './contract-listener.ts';
import { NodeObserver } from './node-observer.ts';
import { TableJournal } from './table-journal.ts';

const CANCELLED = '[executor:8175]Your query has been cancelled';
const RUNTIME_ERROR = 'interface conversion: interface {} is nil, not int';
const INTERRUPTED = new SqlError(1317, 'Query execution was interrupted');
const QUOTA = 'SET tidb_mem_quota_query = 5000';

function stackAt(frame: string): string {
  return `[stack="runtime.gopanic\\n\\tpanic.go:1\\ngithub.com/pingcap/tidb/pkg/${frame}"]`;
}

interface Behaviour {
  readonly error?: Error;
  readonly logs?: string;
  readonly ends?: 'connection' | 'transaction';
  readonly leaks?: string;
}

/** The messages and fields are those of v8.5.0. */
const BEHAVIOURS: Readonly<Record<string, Behaviour>> = {
  'SELECT cancelled': { error: new SqlError(8175, 'cancelled') },
  'SELECT rolled_back': { error: new SqlError(8175, 'cancelled'), ends: 'transaction' },
  'SELECT cancelled_leak': { error: new SqlError(8175, 'cancelled'), leaks: 'chunk2' },
  'SELECT lost': { error: new ConnectionLost() },
  'SELECT * FROM t FOR UPDATE': {
    error: new SqlError(1105, CANCELLED),
    logs: `[conn.go:1] ["connection running loop panic"] [conn=1] [err="${CANCELLED}"] ${stackAt('session.hook')}`,
    ends: 'connection',
  },
  'SELECT broken': {
    error: new SqlError(1105, RUNTIME_ERROR),
    logs: `[sort_util.go:1] ["executor panicked"] [error="${RUNTIME_ERROR}"] ${stackAt('executor/sortexec.pop')}`,
  },
  'SELECT interrupted': { error: INTERRUPTED },
  'SELECT interrupted_by_quota': {
    error: INTERRUPTED,
    logs: `[sqlkiller.go:61] ["kill initiated"] ["connection ID"=1] [reason="${CANCELLED}"]`,
  },
  'SELECT leaking': {
    logs: '[topn_spill.go:1] ["memory exceeds quota, spill to disk now."]',
    leaks: 'chunk1',
  },
  'SELECT out_of_space': {
    error: new SqlError(1105, 'Out Of Quota For Local Temporary Space!'),
    logs: '[sort_spill.go:1] ["memory exceeds quota, spill to disk now."] [quota=5000]',
    leaks: 'chunk3',
  },
  'SELECT aggregated': {
    logs: '[agg_spill.go:1] ["memory exceeds quota, set aggregate mode to spill-mode"] [quota=6000]',
  },
};

/** `streamed`: as from Kubernetes. `fetched`: as by a log command, after the run. */
type LogKind = 'file' | 'streamed' | 'fetched' | 'absent';

function fakeSession(id: number, act: (behaviour: Behaviour) => void): RealSession {
  let isInTransaction = false;
  let isClosed = false;
  return {
    async execute(sql: string) {
      const behaviour = BEHAVIOURS[sql] ?? {};
      act(behaviour);
      isInTransaction = sql === 'BEGIN' || (isInTransaction && behaviour.ends === undefined);
      isClosed ||= behaviour.ends === 'connection';
      if (behaviour.error) throw behaviour.error;
      return { rows: [[id]] };
    },
    ping: async () => (isClosed ? Promise.reject(new ConnectionLost()) : isInTransaction),
    isInTransaction: () => isInTransaction,
  } as unknown as RealSession;
}

/** Runs each script on a session of its own, all at the same time. */
async function findingsOf(kind: LogKind, ...scripts: readonly string[][]) {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-sessions-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = join(folder, 'tidb.log');
  for (const path of [log, join(folder, '_dir.lock')]) writeFileSync(path, '');
  const monitor = new ServerMonitor<ExecutionRecord>(
    {
      log: kind === 'file' ? new ServerLog('tidb-0').follow(log) : undefined,
      spills: new SpillWatch(folder),
      status: undefined,
      tmpStoragePath: folder,
      othersMayBeSpilling: async () => false,
    },
    { firstMs: 0, againMs: 0, busyMs: 0 },
  );
  await monitor.ignorePresent();
  const collected = new ServerLog('tidb-0').follow(log);
  const act = ({ logs, leaks }: Behaviour): void => {
    if (logs) appendFileSync(log, `[2026/05/01 10:00:00.000 +00:00] [ERROR] ${logs}\n`);
    if (leaks) writeFileSync(join(folder, leaks), '');
  };
  let sessions = 0;
  let skippedUs = 0;
  const nowUs = (): number => skippedUs + 1000 * performance.now();
  const connect = async () => fakeSession(++sessions, act);
  const reports = new ClientReports({ nowUs, nodes: () => [] });
  const node = { name: 'tidb-0', reports, connect };
  const hasLateLog = kind === 'streamed' || kind === 'fetched';
  const observer = new NodeObserver({ ...node, hasLateLog }, monitor);
  const journal = new TableJournal();
  const run = async (script: readonly string[]): Promise<void> => {
    const session = await openObserved(node, observer, journal);
    for (const sql of script) {
      await session.execute(sql).catch(ignoreFailure);
      if (BEHAVIOURS[sql]?.error !== INTERRUPTED) continue;
      // Only a client that has applied the pressure on purpose reports such an error.
      const record = { sql, quotaBytes: 5000, ...endingOf(INTERRUPTED) };
      await session.observed.report(Promise.resolve(record), nowUs());
    }
  };
  await Promise.all(scripts.map(run));
  const checker = new ContractChecker();
  for (const step of ['streamed', 'idle', 'fetched']) {
    if (step === kind) monitor.lateLogs = [collected];
    if (step === 'fetched') await observer.finish();
    observer.collect(step === 'fetched');
    for (const { record } of reports.records.splice(0)) checker.add(record, nowUs());
    skippedUs += 10_000_000;
  }
  return checker.groups.findings();
}

describe.each<LogKind>(['file', 'streamed', 'fetched'])('with a log of the kind %s', (kind) => {
  test('a session panic is one finding, with its statement', async () => {
    const sql = 'SELECT * FROM t FOR UPDATE';
    expect(await findingsOf(kind, [QUOTA, 'SELECT broken', sql, 'SELECT lost'])).toMatchObject([
      { signature: 'session panic: session.hook', count: 1, sql, quotaBytes: 5000 },
      { signature: 'worker panic: sortexec.pop', count: 1 },
    ]);
  });

  test('concurrent runtime errors have one signature, also without a quota', async () => {
    expect(await findingsOf(kind, ['SELECT broken'], ['SELECT broken'])).toMatchObject([
      { signature: 'worker panic: sortexec.pop', count: 2 },
    ]);
  });
});

test.each([
  [[QUOTA, 'BEGIN', 'SELECT cancelled'], []],
  [[QUOTA, 'BEGIN', 'SELECT rolled_back'], ['session panic: transaction ended']],
  [[QUOTA, 'SELECT * FROM t FOR UPDATE'], ['session panic: connection lost']],
  [['set tidb_mem_quota_query=5000;', 'SELECT lost'], ['session panic: connection lost']],
  [[QUOTA, 'SET tidb_mem_quota_query = DEFAULT', 'SELECT lost'], []],
])('without a log, %j has the findings %j', async (script, signatures) => {
  expect((await findingsOf('absent', script)).map(({ signature }) => signature)).toEqual(
    signatures,
  );
});

test.each([
  ['SELECT interrupted_by_quota', true],
  ['SELECT interrupted', false],
])('the log tells whether a memory limit has stopped %s', async (sql, isLimit) => {
  const [finding] = await findingsOf('file', [QUOTA, sql]);
  expect(finding?.signature).toBe('wrong error: 1317 Query execution was interrupted');
  expect(finding?.circumstances?.includes('memory limit')).toBe(isLimit);
});

test('a leak belongs to the statement that spilled, not to the next that fails', async () => {
  expect(await findingsOf('file', [QUOTA, 'SELECT leaking', 'SELECT cancelled'])).toMatchObject([
    { signature: 'leak: temporary files in TopN', sql: 'SELECT leaking' },
  ]);
});

test('a leak belongs to its writer, although another statement has spilled and ended first', async () => {
  const other = ['SET tidb_mem_quota_query = 6000', 'SELECT aggregated'];
  const findings = await findingsOf('file', other, [QUOTA, 'SELECT out_of_space']);
  expect(findings).toMatchObject([
    { signature: 'leak: temporary files in Sort', sql: 'SELECT out_of_space' },
  ]);
  const [marked] = markKnownDefects(findings.map((one) => ({ ...one, version: 'TiDB v8.5.3' })));
  expect(marked?.knownDefect?.issue).toBe(63216);
});

test('a leak that is decided later shows that its statement was cancelled', async () => {
  const [leak] = await findingsOf('file', [QUOTA, 'SELECT cancelled_leak']);
  expect(leak?.circumstances).toContain('cancellation');
});

test('a script has the committed writes of its tables, and no global setting', async () => {
  const setup = [
    'CREATE TABLE u (a INT)',
    'CREATE TABLE t (a INT)',
    'INSERT INTO t SELECT * FROM u',
  ];
  const unneeded = [
    'CREATE TABLE v (a INT)',
    'BEGIN',
    'DELETE FROM t',
    'ROLLBACK',
    'SET GLOBAL x = 1',
  ];
  const settings = ['SET tidb_executor_concurrency = 2'];
  const past = ['BEGIN', 'INSERT INTO t VALUES (1)'];
  const sql = 'SELECT * FROM t FOR UPDATE';
  const [finding] = await findingsOf('absent', [
    ...setup,
    ...unneeded,
    ...settings,
    ...past,
    QUOTA,
    sql,
  ]);
  expect(finding?.scenario).toEqual({ setup, settings, past, sql, quotaBytes: 5000 });
});

test('a finding on a large table has no script', async () => {
  const setup = ['CREATE TABLE t (a TEXT)', `INSERT INTO t VALUES ('${'x'.repeat(200_000)}')`];
  const findings = await findingsOf('absent', [...setup, 'SELECT * FROM t FOR UPDATE']);
  expect(findings.map(({ scenario }) => scenario)).toEqual([undefined]);
});
