/**
 * The locks that a statement of a pessimistic transaction must hold when it succeeds. Other rules
 * follow a lock from the executor's call to the commit, so they cannot see a call that is missing.
 *
 *     write buffer ─────────────────────────────▶ the rows and unique keys that it has written
 *     syntax tree ─▶ row-selection ─▶ stored-rows ─▶ those that it selects at its for_update_ts
 */
import { say, txn as txnPart } from '../../../rules/message.ts';
import type { Key } from '../../shared/key.ts';
import { type FinishedStatement, indexKey, type Statement } from '../../tidb/index.ts';
import { isUnique } from '../events/write-locks.ts';
import { keyPart } from '../message-parts.ts';
import type { Audit } from '../state/audited-cluster.ts';
import type { ReplicaLocator } from './replica-locator.ts';
import { type RowSelection, type SelectingStatement, selectionOf } from './row-selection.ts';
import { type KeyedValues, StoredRows } from './stored-rows.ts';

/** For the sampler: the cost of a statement without its rows, in small responses. */
const STATEMENT_COST = 100;

interface LockAudit extends Audit {
  readonly replicas: ReplicaLocator;
}

export function auditLocks(audit: LockAudit, finished: FinishedStatement): void {
  const { statement } = finished.source;
  const written = writtenKeys(finished);
  if (written.length > 0) audit.log.examined['state.locks.written']++;
  requireLocks(audit, 'state.locks.written', finished, written);
  if (!selectsRows(statement)) return;
  const selected = selectedKeys(audit, statement, finished);
  if (selected === undefined) audit.log.skipped['state.locks.selected']++;
  else if (selected.length > 0) audit.log.examined['state.locks.selected']++;
  requireLocks(audit, 'state.locks.selected', finished, selected ?? []);
}

/** TiDB ignores FOR SHARE and SKIP LOCKED. */
function selectsRows(statement: Statement): statement is SelectingStatement {
  if (statement.kind !== 'select')
    return statement.kind === 'update' || statement.kind === 'delete';
  return statement.lock?.strength === 'update' && statement.lock.wait !== 'skip-locked';
}

function writtenKeys({ txn, checkpoint, source }: FinishedStatement): Key[] {
  return txn.buffer.keysSince(checkpoint).filter((key) => {
    const { values, presumeNotExists } = txn.buffer.get(key) ?? {};
    if (presumeNotExists) return txn.checksInPlace;
    if (key.space.indexId !== 0) return values === undefined && isUnique(key);
    // No other transaction can know a new hidden row id.
    return values === undefined || source.statement.kind !== 'insert';
  });
}

/** Undefined if the statement is skipped. */
function selectedKeys(
  { cluster, replicas }: LockAudit,
  statement: SelectingStatement,
  finished: FinishedStatement,
): Key[] | undefined {
  const { sampler } = cluster.invariants;
  const { txn, forUpdateTs, checkpoint, wasRetried } = finished;
  if (statement.from?.kind !== 'table') return undefined;
  // A busy table must not use up the allowance of the rare statements on another.
  const statementClass = `${wasRetried ? 'retry' : statement.kind} on ${statement.from.table.name}`;
  if (!sampler.takes(statementClass, STATEMENT_COST)) return undefined;
  const selection = selectionOf(statement, finished, cluster.tidb);
  // The transaction's earlier writes would count towards the limit.
  if (selection === undefined || (selection.limit && checkpoint > 0)) return undefined;
  const stored = new StoredRows(replicas, forUpdateTs);
  if (!sampler.takes(`rows of ${statementClass}`, stored.count(selection))) return undefined;
  const rows = withinLimit(stored.matching(selection), selection, finished);
  if (!stored.isCertain) return undefined;
  return keysOf(rows, selection, finished).filter((key) => txn.buffer.get(key) === undefined);
}

/** A statement may choose among rows that its order does not distinguish. */
function withinLimit(
  rows: KeyedValues[],
  { limit }: RowSelection,
  { txn }: FinishedStatement,
): KeyedValues[] {
  if (limit === undefined) return rows;
  const rank = ({ key }: KeyedValues): number => (txn.holds(key) ? 0 : 1);
  return rows
    .sort((a, b) => limit.order(a.values, b.values) || rank(a) - rank(b))
    .slice(0, limit.rows);
}

function keysOf(
  rows: readonly KeyedValues[],
  { table, points, limit }: RowSelection,
  finished: FinishedStatement,
): Key[] {
  const { txn, checkpoint, source } = finished;
  const isQuery = source.statement.kind === 'select';
  const locksUniqueKeys = !isQuery && txn.locksUnchanged && limit === undefined;
  const isBuffered = (key: Key): boolean =>
    (txn.buffer.get(key) ?? txn.buffer.getUntouched(key)) !== undefined;
  const keys = rows.flatMap(({ key, values }) => {
    const unique = table.indexes
      .filter((index) => index.unique)
      .map((index) => indexKey(table, index, values))
      .filter(isUnique);
    // An earlier write of the transaction may hide the stored row from the statement.
    if (checkpoint > 0 && [key, ...unique].some(isBuffered)) return [];
    return locksUniqueKeys ? [key, ...unique] : [key];
  });
  // A lock on a key without a row keeps others from inserting it.
  const locksPoints = !txn.readCommitted && (isQuery || rows.length === 0);
  return locksPoints ? [...keys, ...points] : keys;
}

function requireLocks(
  { log, cluster }: Audit,
  rule: 'state.locks.written' | 'state.locks.selected',
  { txn, source }: FinishedStatement,
  keys: readonly Key[],
): void {
  if (keys.length > 0) log.examined['state.locks']++;
  const key = keys.find((each) => !txn.holds(each));
  if (key === undefined) return;
  const { startTs } = txn;
  const { kind } = source.statement;
  const node = cluster.invariants.nameOf(cluster.world.scheduler.activeNode);
  const name = kind === 'select' ? 'SELECT … FOR UPDATE' : kind.toUpperCase();
  log.report(
    rule,
    say`${{ node }} did not lock ${keyPart(key)} for the ${name} of ${txnPart(startTs)}`,
    {
      expected: 'a pessimistic lock before the statement succeeds',
      observed: 'the transaction did not hold that lock',
      nodes: [node],
      keys: [key],
      transactions: [{ startTs, role: 'ran the statement' }],
    },
  );
}
