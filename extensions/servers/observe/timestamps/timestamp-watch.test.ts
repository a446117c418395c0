import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { MONOTONIC } from '../../../../cases/monotonic.ts';
import { keysOf } from '../../../../cases/shared/transactions/case-keys.ts';
import { TRANSACTION_DEFAULTS } from '../../../../cases/shared/transactions/workload.ts';
import { type CheckResult, compose } from '../../../../checker/checker.ts';
import type { Op } from '../../../../checker/history.ts';
import { type CaseKeys, TimestampChecker } from '../../../../checker/timestamps/of-run.ts';
import { evidenceTables } from '../../../../reports/wording/server-evidence.ts';
import type { ServerEvidence } from '../../../../rules/server-evidence.ts';
import { withServerLogs } from '../../../../runner/report/compose-server-evidence.ts';
import { LogSample } from '../../../../runner/store/log-sample.ts';
import { RegionJournal } from './region-journal.ts';
import { TimestampWatch } from './timestamp-watch.ts';
import { TransactionJournal } from './transaction-journal.ts';

const ts = (digit: number): string => `46000000000000000${digit}`;

/** As TiDB's `/mvcc/key` writes them. */
const PUT = `"writes": [{"start_ts": ${ts(1)}, "commit_ts": ${ts(3)}}]`;
const ROLLBACK = `"writes": [{"type": 3, "start_ts": ${ts(1)}, "commit_ts": ${ts(1)}}]`;
const LOCK = `"lock": {"start_ts": ${ts(1)}}`;

async function statusPort(info: string): Promise<string> {
  const server = createServer(({ url }, response) => {
    response.statusCode = url === '/mvcc/key/test/counters/2' ? 200 : 400;
    response.end(`{"key": "74", "region_id": 9, "value": {"info": {${info}}}}`);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** An increment from 0 to 1, and a later read. */
async function check(
  outcome: Op['outcome'],
  stored: string,
  read: number | null,
  hasEmbeddedStore = false,
  reread = 1,
  others: readonly Partial<Op>[] = [],
): Promise<CheckResult> {
  const checker = new TimestampChecker(keysOf(MONOTONIC, TRANSACTION_DEFAULTS) as CaseKeys);
  const [journal, regions] = [new TransactionJournal(() => 0), new RegionJournal()];
  const rows = {
    columns: ['val'],
    rows: [[reread]],
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  };
  const tidb = {
    database: 'test',
    hasEmbeddedStore,
    statusAddresses: [await statusPort(stored)],
    query: async () => rows,
  };
  const watch = new TimestampWatch(checker, tidb, journal, regions);
  for (const store_id of [1, 1, 2]) regions.update([{ id: 9, leader: { store_id } }], new Map(), 0);
  const sent = { fromUs: 0, untilUs: 1, outcome: 'ok', result: `(${read})` } as const;
  const info = { startTs: ts(5) };
  journal.add({
    node: 'tidb-1',
    info,
    statements: ['BEGIN', 'SELECT val'].map((sql) => ({ ...sent, sql })),
  });
  const op = { process: 0, invokedAtUs: 0, completedAtUs: 1, completeUntilUs: 1 };
  const txn = { startTs: ts(1), ...(outcome === 'ok' && { commitTs: ts(3) }) };
  checker.observe({ ...op, index: 0, f: 'inc', outcome, value: { 2: 1 }, txn });
  for (const other of others)
    checker.observe({ ...op, index: 7, f: 'inc', outcome: 'ok', value: { 2: 2 }, ...other });
  checker.observe({ ...op, index: 1, f: 'read', outcome: 'ok', value: { 2: read }, txn: info });
  await watch.finish();
  return checker.conclude()[0] as CheckResult;
}

test.each<[Op['outcome'], string, number, string]>([
  ['info', PUT, 0, `missed the write of inc #0, whose commit the stores hold at ${ts(3)}`],
  ['info', ROLLBACK, 1, 'but the stores hold its rollback'],
  ['ok', ROLLBACK, 1, `committed at ${ts(3)}, but the stores hold its rollback`],
  ['ok', PUT.replace(ts(3), ts(2)), 1, `but the stores hold its commit at ${ts(2)}`],
  ['fail', PUT, 0, 'inc #0 failed, but the stores hold its commit'],
])('the outcome %s with %s and a read of %i is invalid', async (outcome, stored, read, cause) => {
  expect((await check(outcome, stored, read)).cause).toContain(cause);
});

test.each<[Op['outcome'], string, number, string]>([
  ['info', PUT, 1, 'settled 1 of 1'],
  ['info', ROLLBACK, 0, 'settled 1 of 1'],
  ['info', LOCK, 1, 'settled 0 of 1'],
  ['ok', PUT, 1, 'compared with 1'],
  ['ok', '', 1, 'compared with 0'],
])('the outcome %s with %s and a read of %i is valid', async (outcome, stored, read, note) => {
  expect((await check(outcome, stored, read)).note).toContain(note);
});

test('a rollback record of unistore proves nothing, because it may be a commit', async () => {
  expect((await check('ok', ROLLBACK, 1, true)).verdict).toBe('valid');
});

test('a wrong read has its versions, regions, log lines and a second read, and leads', async () => {
  const logs = [1, 2].map((digit) => ({ atUs: 0, node: 'tikv-0', line: `[ts=${ts(digit)}]` }));
  const store = { add() {}, sample: new LogSample(), window: () => ({ logs, logsOmitted: 0 }) };
  const result = withServerLogs(await check('ok', PUT, 0), store);
  const [parties, reread, key, regions, lines] = evidenceTables(
    result.evidence?.servers as ServerEvidence,
  );
  expect(parties?.rows[0]).toEqual(['read #1', 'tidb-1', 'ok', ts(5), '–', '–']);
  expect(reread?.title).toContain(`${ts(5)}: other rows`);
  expect(key?.rows).toEqual([['Put', 'inc #0', ts(1), ts(3)]]);
  expect(regions?.rows).toHaveLength(2);
  expect(lines?.rows).toEqual([['tikv-0', `[ts=${ts(1)}]`]]);
  const earlier = { name: 'monotonic.never-back', verdict: 'invalid', cause: '', atUs: 0 } as const;
  const withoutVersions = { ...(await check('ok', 'no JSON', 0)), name: 'statements.responses' };
  expect(compose([earlier, withoutVersions, result]).check).toBe('history.timestamps');
});

test('a broken status port leaves a gap in the evidence, and the verdict as it is', async () => {
  const { verdict, evidence } = await check('ok', 'no JSON', 0);
  expect(verdict).toBe('invalid');
  expect(evidence?.servers?.gaps).toEqual([expect.stringMatching(/^versions and locks: /)]);
});

test.each([
  ['wrong read', 1],
  ['wrong data', 0],
])('the signature says "%s" if a stale read of 0 is repeated as %i', async (origin, reread) => {
  const { variant, cause } = await check('ok', PUT, 0, false, reread);
  expect(variant).toBe(`${origin}: missed write in snapshot read`);
  expect(cause).toContain(origin);
});

const UPSERT: Partial<Op> = { txn: { startTs: ts(3) }, styles: ['upsert'] };
const deletedAt = (digit: number): string =>
  PUT.replace('[', `[{"type": 1, "start_ts": ${ts(3)}, "commit_ts": ${ts(digit)}}, `);

test('a missing row is blamed on the writer of its Delete, not on the last commit', async () => {
  const { cause, evidence } = await check('ok', deletedAt(4), null, false, 1, [UPSERT]);
  expect(cause).toContain('inc #7 (upsert) deleted counters(2)');
  expect(cause).not.toContain('#0');
  expect(evidence?.servers).toMatchObject({
    transactions: [{ name: 'read #1' }, { name: 'inc #7' }, { name: 'inc #0' }],
    read: { ts: ts(5), expectedWriter: 'inc #0', observedWriter: 'inc #7' },
  });
});

test('a Delete after the read has the name of its writer, and is not blamed', async () => {
  const { cause, evidence } = await check('ok', deletedAt(6), null, false, 1, [UPSERT]);
  expect(cause).toContain('missed the write of inc #0');
  const writers = evidence?.servers?.keys[0]?.records.map(({ writer }) => writer);
  expect(writers).toEqual(['inc #7 (upsert)', 'inc #0']);
});

test('a Delete that the history lacks is blamed by its start_ts', async () => {
  expect((await check('ok', deletedAt(4), null)).cause).toContain(`start_ts ${ts(3)} deleted`);
});
