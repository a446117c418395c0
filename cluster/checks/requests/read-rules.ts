/** The rules of `request-audit.ts` on timestamps and locks of reads. */

import { say } from '../../../rules/message.ts';
import { resultOf } from '../../inspect/sent-statements.ts';
import { isRow, keysOf, readTsOf, subjectOf, wasExecuted } from '../../inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../inspect/traffic.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import { keyPart, older } from '../message-parts.ts';
import type { AuditedOperation, FaultyStatement } from './audited-operation.ts';

interface Audited extends AuditedOperation {
  readonly statement: SentStatement;
  /** The statements before it in its transaction. */
  readonly earlier: readonly SentStatement[];
}

export const READ_RULES: readonly ((audited: Audited) => FaultyStatement | undefined)[] = [
  freshSnapshot,
  oneSnapshotPerStatement,
  oneSnapshotPerTransaction,
  lockingReadLocks,
  lockingReadIsCurrent,
  ownWritesAreRead,
];

function oneSnapshotPerStatement({
  statement,
  operation,
  examined,
}: Audited): FaultyStatement | undefined {
  const [first, ...others] = snapshotReads(statement);
  if (others.length > 0) examined['requests.statement-snapshot']++;
  const other = first && others.find((read) => readTsOf(read) !== readTsOf(first));
  if (first === undefined || other === undefined) return undefined;
  return {
    statement,
    rule: 'requests.statement-snapshot',
    clause: say`read ${subjectOf(first)} and ${subjectOf(other)} at different timestamps in one SELECT of ${operation}`,
    expected: `both reads at ts ${readTsOf(first)}`,
    observed: `the second at ts ${readTsOf(other)}`,
    keys: [first, other].flatMap(keysOf),
  };
}

function oneSnapshotPerTransaction({
  statement,
  earlier,
  settings,
  operation,
  examined,
  skipped,
}: Audited): FaultyStatement | undefined {
  const [read] = snapshotReads(statement);
  const [snapshot] = earlier.flatMap((one) => snapshotOf(one) ?? snapshotReads(one).map(readTsOf));
  if (read === undefined || snapshot === undefined) return undefined;
  if (settings.has('weak isolation')) {
    skipped['requests.transaction-snapshot']++;
    return undefined;
  }
  examined['requests.transaction-snapshot']++;
  if (readTsOf(read) === snapshot) return undefined;
  return {
    statement,
    rule: 'requests.transaction-snapshot',
    clause: say`read ${subjectOf(read)} outside the snapshot of ${operation}, although its isolation level is REPEATABLE READ`,
    expected: `a read at the transaction's snapshot, ts ${snapshot}`,
    observed:
      readTsOf(read) === MAX_TS ? 'a read of the latest version' : `a read at ts ${readTsOf(read)}`,
    keys: keysOf(read),
  };
}

function freshSnapshot({
  statement,
  earlier,
  settings,
  operation,
  examined,
  skipped,
}: Audited): FaultyStatement | undefined {
  // The transaction may have begun before the operation did.
  const [begin] = earlier;
  if (begin === undefined || !/^\s*(begin|start)/i.test(begin.sql)) return undefined;
  const [read] = snapshotReads(statement);
  const readTs = read && readTsOf(read);
  if (!read || !readTs) return undefined;
  if (settings.has('stale reads')) {
    skipped['requests.fresh-snapshot']++;
    return undefined;
  }
  examined['requests.fresh-snapshot']++;
  if (readTs > begin.issuedTs) return undefined;
  return {
    statement,
    rule: 'requests.fresh-snapshot',
    clause: say`used a stale timestamp for ${operation}: it is ${older(readTs, begin.issuedTs)} one that PD had issued before BEGIN`,
    expected: `a read above ts ${begin.issuedTs}`,
    observed: `a read at ts ${readTs}`,
    keys: keysOf(read),
  };
}

function lockingReadLocks({
  statement,
  earlier,
  operation,
  examined,
}: Audited): FaultyStatement | undefined {
  const isPessimistic = /^\s*begin pessimistic/i.test(earlier[0]?.sql ?? '');
  if (!isPessimistic || !isLockingRead(statement) || !resultOf(statement)?.rows.length)
    return undefined;
  examined['requests.for-update-locks']++;
  if (locksOf(statement).length > 0) return undefined;
  const held = new Set(
    earlier
      .flatMap(locksOf)
      .flatMap(keysOf)
      .map(({ encoded }) => encoded),
  );
  const keys = readsOf(statement).flatMap(keysOf).filter(isRow);
  const [key] = keys;
  if (key === undefined || keys.some(({ encoded }) => held.has(encoded))) return undefined;
  return {
    statement,
    rule: 'requests.for-update-locks',
    clause: say`did not lock ${keyPart(key)} for the SELECT … FOR UPDATE of ${operation}`,
    expected: 'a pessimistic lock request',
    observed: 'only a read request',
    keys: [key],
  };
}

function lockingReadIsCurrent({
  statement,
  earlier,
  operation,
  examined,
}: Audited): FaultyStatement | undefined {
  const read = isLockingRead(statement) ? readsOf(statement).at(-1) : undefined;
  const readTs = read && readTsOf(read);
  if (read === undefined || readTs === undefined || resultOf(statement) === undefined)
    return undefined;
  const lock = [...earlier, statement].flatMap(locksOf).at(-1)?.request.body;
  if (lock?.kind !== 'pessimistic-lock') return undefined;
  examined['requests.for-update-current']++;
  if (readTs >= lock.forUpdateTs) return undefined;
  return {
    statement,
    rule: 'requests.for-update-current',
    clause: say`read ${subjectOf(read)} at an older timestamp than it locked at, in the SELECT … FOR UPDATE of ${operation}`,
    expected: `a read at for_update_ts ${lock.forUpdateTs}`,
    observed: `a read at ts ${readTs}`,
    keys: keysOf(read),
  };
}

function ownWritesAreRead({
  statement,
  earlier,
  operation,
  examined,
}: Audited): FaultyStatement | undefined {
  if (!/^\s*select/i.test(statement.sql) || earlier.some(({ sql }) => /^\s*rollback/i.test(sql)))
    return undefined;
  const read = new Set(
    readsOf(statement)
      .flatMap(keysOf)
      .map(({ encoded }) => encoded),
  );
  // Only the lock of a statement that changed a single row shows which row that was.
  const written = earlier
    .filter((one) => (resultOf(one)?.affectedRows ?? 0) > 0)
    .map((one) => locksOf(one).flatMap(keysOf).filter(isRow))
    .filter((keys) => keys.length === 1)
    .flat();
  if (written.length > 0) examined['requests.own-writes']++;
  const key = written.find(({ encoded }) => read.has(encoded));
  if (key === undefined) return undefined;
  return {
    statement,
    rule: 'requests.own-writes',
    clause: say`read ${keyPart(key)} from the store, although ${operation} had already written that row`,
    expected: "the row from the transaction's write buffer",
    observed: 'a read request to the store',
    keys: [key],
  };
}

function isLockingRead({ sql }: SentStatement): boolean {
  const isSimple = sql.match(/\bselect\b/gi)?.length === 1;
  return isSimple && /^\s*select\b/i.test(sql) && /\bfor\s+update\s*$/i.test(sql);
}

/** The reads of a SELECT that takes no locks. */
function snapshotReads(statement: SentStatement): StoreRequest[] {
  const { sql } = statement;
  const isPlain = /^\s*select\b/i.test(sql) && !/\bfor\s+(update|share)|\bshare\s+mode/i.test(sql);
  return isPlain ? readsOf(statement) : [];
}

function snapshotOf({ response }: SentStatement): number | undefined {
  return response?.reply.kind === 'result' ? response.reply.state.snapshot : undefined;
}

function readsOf({ requests }: SentStatement): StoreRequest[] {
  return requests.filter((one) => readTsOf(one) !== undefined && wasExecuted(one));
}

function locksOf({ requests }: SentStatement): StoreRequest[] {
  return requests.filter((one) => one.request.body.kind === 'pessimistic-lock' && wasExecuted(one));
}
