import { beginsWith } from '../../../../base/sql-text/kind.ts';
import { messageOf } from '../../../../checker/errors/error-message.ts';
import type { CaseKeys } from '../../../../checker/timestamps/of-run.ts';
import { isWrite, nameOf, type RowAddress } from '../../../../checker/timestamps/transaction.ts';
import { suspectQueries } from '../../../../checker/timestamps/variant.ts';
import type { TimestampViolation } from '../../../../checker/timestamps/violations.ts';
import type {
  Reread,
  ServerEvidence,
  ServerRead,
  ServerTransaction,
  StoredKey,
} from '../../../../rules/server-evidence.ts';
import { withTimeout } from '../../../../runner/mysql-client/timeout.ts';
import type { MvccPort, TidbAccess } from './mvcc-port.ts';
import { resultText, type TransactionJournal } from './transaction-journal.ts';

/** For each of the two rounds of requests. */
const LIMIT_MS = 15_000;
const ROWS_MAX = 6;
const QUERIES_MAX = 6;
const OTHER_TIMESTAMP = / FOR UPDATE(?: NOWAIT)?$| AS OF TIMESTAMP \S+/;
/** Records that are shown on each side of a timestamp of the violation. */
const NEIGHBOURS = 2;

export function transactionsOf(
  { parties }: TimestampViolation,
  journal: TransactionJournal,
): ServerTransaction[] {
  return parties.map(([party]) => {
    const [startTs, commitTs] = [party.startTs?.toString(), party.commitTs?.toString()];
    const { node, info, statements = [] } = journal.of(party) ?? {};
    const { process, outcome } = party;
    return {
      name: nameOf(party),
      process,
      outcome,
      node,
      startTs,
      commitTs,
      maxCommitTs: party.maxCommitTs?.toString(),
      protocol: info?.protocol,
      styles: party.styles,
      statements,
    };
  });
}

export function readOf({ writers, readTs }: TimestampViolation): ServerRead | undefined {
  if (writers === undefined) return undefined;
  return {
    ts: readTs?.toString(),
    expectedWriter: writers.expected && nameOf(writers.expected),
    observedWriter: writers.observed && nameOf(writers.observed),
  };
}

/** Never rejects: what fails becomes a gap. */
export async function askServers(
  violation: TimestampViolation,
  [reader]: readonly ServerTransaction[],
  { keys, mvcc, tidb }: { keys: CaseKeys; mvcc: MvccPort; tidb: TidbAccess },
): Promise<Pick<ServerEvidence, 'keys' | 'reread' | 'gaps'>> {
  const gaps = new Set<string>();
  const attempt = <T>(what: string, work: Promise<T>): Promise<T | undefined> =>
    withTimeout(work, LIMIT_MS).catch((error) => void gaps.add(`${what}: ${messageOf(error)}`));
  const rows = violation.parties
    .flatMap(([{ accesses }]) => accesses.filter(isWrite))
    .filter(({ key }) => key === (violation.key ?? key))
    .map((write) => keys.rowOf(write));
  // No party has written a row whose initial value was expected.
  if (violation.key !== undefined && keys.holds !== 'set' && keys.lockedRowOf === undefined)
    rows.push(keys.rowOf({ kind: 'write', key: violation.key, value: undefined }));
  const locked = await attempt('the locked row', lockedRow(violation, keys, tidb));
  if (locked) rows.unshift(locked);
  const distinct = [...new Map(rows.map((row) => [JSON.stringify(row), row])).values()];
  const lookups = distinct
    .slice(0, ROWS_MAX)
    .flatMap((row) => [mvcc.byPrimaryKey(row), mvcc.byRowId(row)]);
  const [reread, ...stored] = await Promise.all([
    attempt('the second read', readAgain(tidb, reader, violation)),
    ...lookups.map((lookup) => attempt('versions and locks', lookup)),
  ]);
  return {
    keys: stored.flatMap((key) => key ?? []),
    reread,
    gaps: [...gaps],
  };
}

async function lockedRow(
  { parties, key }: TimestampViolation,
  keys: CaseKeys,
  tidb: TidbAccess,
): Promise<RowAddress | undefined> {
  const read = parties[0]?.[0].accesses.find((one) => one.kind === 'locked' && one.key === key);
  const query = read && keys.lockedRowOf?.(read);
  if (query === undefined) return undefined;
  const { columns, rows } = await tidb.query(query.sql);
  const values = rows[0]?.map((value, at) => [columns[at], String(value)]);
  return values && { table: query.table, primaryKey: Object.fromEntries(values) };
}

/** Only the queries before its first write, because the others have seen uncommitted rows. */
async function readAgain(
  tidb: TidbAccess,
  reader: ServerTransaction | undefined,
  violation: TimestampViolation,
): Promise<Reread | undefined> {
  const ts = violation.readTs;
  if (reader === undefined || ts === undefined) return undefined;
  const queries: [string, string, string][] = [];
  const { statements } = reader;
  const firstWrite = statements.findIndex(
    ({ sql, outcome }) => outcome === 'ok' && !beginsWith(sql, 'begin', 'start', 'set', 'select'),
  );
  const before = firstWrite < 0 ? statements : statements.slice(0, firstWrite);
  for (const { sql, result } of suspectQueries(violation, before).slice(0, QUERIES_MAX)) {
    const again = await tidb.query(`SET tidb_snapshot = '${ts}'`, sql.replace(OTHER_TIMESTAMP, ''));
    queries.push([sql, result, resultText(again)]);
  }
  return queries.length === 0 ? undefined : { ts: `${ts}`, queries };
}

export function excerptOf(key: StoredKey, { parties }: TimestampViolation): StoredKey {
  const all = key.records;
  const places = parties.map(([{ startTs = 0n }]) => {
    const own = all.findIndex((record) => record.startTs === `${startTs}`);
    return own >= 0 ? own : all.filter(({ commitTs }) => BigInt(commitTs ?? 0) > startTs).length;
  });
  const records = all.filter(
    ({ kind, commitTs }, at) =>
      commitTs === undefined ||
      kind === 'Delete' ||
      places.some((place) => Math.abs(place - at) <= NEIGHBOURS),
  );
  return { ...key, records, omitted: all.length - records.length };
}
