/** The rules of `audit.ts` on timestamps and locks of reads. */

import { nameOfKey, older } from '../../../cluster/checks/message-parts.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Evidence } from '../../../cluster/shared/evidence.ts';
import type { Key } from '../../../cluster/shared/key.ts';
import { MAX_TS } from '../../../cluster/shared/timestamp.ts';
import { resultOf } from './statements.ts';
import { isRow, keysOf, readTsOf, subjectOf, wasExecuted } from './store-requests.ts';

/** A violated rule. */
export interface Flaw extends Pick<Evidence, 'component' | 'expected' | 'observed'> {
  readonly statement: SentStatement;
  /** A clause about the statement's node, with `{}` for the name of the operation. */
  readonly text: string;
  readonly keys: readonly Key[];
}

export type Setting = 'weak isolation' | 'stale reads' | 'schema changes';

interface Audited {
  readonly statement: SentStatement;
  /** The statements before it in its transaction. */
  readonly earlier: readonly SentStatement[];
  readonly settings: ReadonlySet<Setting>;
}

export const READ_RULES: readonly ((audited: Audited) => Flaw | undefined)[] = [
  freshSnapshot,
  oneSnapshotPerStatement,
  oneSnapshotPerTransaction,
  lockingReadLocks,
  lockingReadIsCurrent,
  ownWritesAreRead,
];

function oneSnapshotPerStatement({ statement }: Audited): Flaw | undefined {
  const [first, ...others] = snapshotReads(statement);
  const other = first && others.find((read) => readTsOf(read) !== readTsOf(first));
  if (first === undefined || other === undefined) return undefined;
  return {
    statement,
    component: 'transaction',
    text: `read ${subjectOf(first)} and ${subjectOf(other)} at different timestamps in one SELECT of {}`,
    expected: `both reads at ts ${readTsOf(first)}`,
    observed: `the second at ts ${readTsOf(other)}`,
    keys: [first, other].flatMap(keysOf),
  };
}

function oneSnapshotPerTransaction({ statement, earlier, settings }: Audited): Flaw | undefined {
  const [read] = snapshotReads(statement);
  const [snapshot] = earlier.flatMap((one) => snapshotOf(one) ?? snapshotReads(one).map(readTsOf));
  if (read === undefined || snapshot === undefined || readTsOf(read) === snapshot) return undefined;
  if (settings.has('weak isolation')) return undefined;
  return {
    statement,
    component: 'transaction',
    text: `read ${subjectOf(read)} outside the snapshot of {}, although its isolation level is REPEATABLE READ`,
    expected: `a read at the transaction's snapshot, ts ${snapshot}`,
    observed:
      readTsOf(read) === MAX_TS ? 'a read of the latest version' : `a read at ts ${readTsOf(read)}`,
    keys: keysOf(read),
  };
}

function freshSnapshot({ statement, earlier, settings }: Audited): Flaw | undefined {
  // The transaction may have begun before the operation did.
  const [begin] = earlier;
  if (begin === undefined || !/^\s*(begin|start)/i.test(begin.sql)) return undefined;
  const [read] = snapshotReads(statement);
  const readTs = read && readTsOf(read);
  if (!read || !readTs || readTs > begin.issuedTs || settings.has('stale reads')) return undefined;
  return {
    statement,
    component: 'pd',
    text: `used a stale timestamp for {}: it is ${older(readTs, begin.issuedTs)} one that PD had issued before BEGIN`,
    expected: `a read above ts ${begin.issuedTs}`,
    observed: `a read at ts ${readTs}`,
    keys: keysOf(read),
  };
}

function lockingReadLocks({ statement, earlier }: Audited): Flaw | undefined {
  const isPessimistic = /^\s*begin pessimistic/i.test(earlier[0]?.sql ?? '');
  if (!isPessimistic || !isLockingRead(statement) || !resultOf(statement)?.rows.length)
    return undefined;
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
    component: 'transaction',
    text: `did not lock ${nameOfKey(key)} for the SELECT … FOR UPDATE of {}`,
    expected: 'a pessimistic lock request',
    observed: 'only a read request',
    keys: [key],
  };
}

function lockingReadIsCurrent({ statement, earlier }: Audited): Flaw | undefined {
  const read = isLockingRead(statement) ? readsOf(statement).at(-1) : undefined;
  const readTs = read && readTsOf(read);
  if (read === undefined || readTs === undefined || resultOf(statement) === undefined)
    return undefined;
  const lock = [...earlier, statement].flatMap(locksOf).at(-1)?.request.body;
  if (lock?.kind !== 'pessimistic-lock' || readTs >= lock.forUpdateTs) return undefined;
  return {
    statement,
    component: 'transaction',
    text: `read ${subjectOf(read)} at an older timestamp than it locked at, in the SELECT … FOR UPDATE of {}`,
    expected: `a read at for_update_ts ${lock.forUpdateTs}`,
    observed: `a read at ts ${readTs}`,
    keys: keysOf(read),
  };
}

function ownWritesAreRead({ statement, earlier }: Audited): Flaw | undefined {
  if (!/^\s*select/i.test(statement.sql) || earlier.some(({ sql }) => /^\s*rollback/i.test(sql)))
    return undefined;
  const read = new Set(
    readsOf(statement)
      .flatMap(keysOf)
      .map(({ encoded }) => encoded),
  );
  // Only the lock of a statement that changed a single row shows which row that was.
  const key = earlier
    .filter((one) => (resultOf(one)?.affectedRows ?? 0) > 0)
    .map((one) => locksOf(one).flatMap(keysOf).filter(isRow))
    .find(([only, ...others]) => only && others.length === 0 && read.has(only.encoded))?.[0];
  if (key === undefined) return undefined;
  return {
    statement,
    component: 'sql',
    text: `read ${nameOfKey(key)} from the store, although {} had already written that row`,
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
