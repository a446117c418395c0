import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { stall } from '../../shared/fault-points.ts';
import type { Process, Wait } from '../../sim/index.ts';
import { duplicateEntry } from '../executor/write/duplicate-entry.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import type { IndexInfo, TableInfo } from '../schema/catalog.ts';
import { withIndex } from '../schema/catalog-build.ts';
import { indexKey, pick } from '../schema/catalog-keys.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { IndexDefinition, TableName } from '../sql/index.ts';
import type { Transaction } from '../transaction.ts';
import { checkIndexDropped } from './foreign-key-checks.ts';
import { checkUniqueKeys } from './partitioning.ts';
import { existing } from './table-context.ts';
import { rowsOfTable } from './table-rows.ts';

/** The table with one more index, which is still empty. Throws 1061, 1072, 1235. */
export function indexed(
  session: StatementSession,
  name: TableName,
  definition: IndexDefinition,
): TableInfo {
  const table = existing(session, name);
  if (definition.type === 'primary' && definition.clustered === true) {
    const instead = 'Please consider adding NONCLUSTERED primary key instead';
    throw new SqlError(
      ER.UNSUPPORTED_DDL_OPERATION,
      `Adding clustered primary key is not supported. ${instead}`,
    );
  }
  const next = withOldMessage(session, 'index already exist', () => withIndex(table, definition));
  return checkUniqueKeys(next, session.profile);
}

/** Before v8.5, a duplicate index name had the message `before`. */
export function withOldMessage<T>(
  { profile }: StatementSession,
  before: string,
  build: () => T,
): T {
  try {
    return build();
  } catch (error) {
    const isTaken =
      error instanceof SqlError && error.code === ER.DUP_KEYNAME && !profile.shown.usesV85Messages;
    const name = isTaken ? /'(.*)'$/.exec(error.message)?.[1] : undefined;
    throw name === undefined ? error : new SqlError(ER.DUP_KEYNAME, `${before} ${name}`);
  }
}

/** Adds an index and backfills it in one transaction. Throws 1062 for a duplicate. */
export function* addIndex(
  session: StatementSession,
  name: TableName,
  definition: IndexDefinition,
): Wait<void> {
  const table = indexed(session, name, definition);
  const index = table.indexes.at(-1) as IndexInfo;
  const { storage, shared, process } = session.node.parts;
  // A backfill that fails may still commit its entries, so their id is used up now.
  shared.schema.put({ ...existing(session, name), nextIndexId: table.nextIndexId });
  yield* storage.splitRegions([index.space.prefix]);
  yield* shared.schema.fence.build(process, table.id, fillAndPublish(session, table, index));
}

function* fillAndPublish(
  { node }: StatementSession,
  table: TableInfo,
  index: IndexInfo,
): Wait<void> {
  const { storage, shared, process, bugs } = node.parts;
  if (index.unique && bugs.has('sql.uniqueBackfillFails'))
    throw new SqlError(ER.UNKNOWN_ERROR, 'the backfill has lost its checkpoint');
  yield* inOwnTransaction(storage, (txn) => backfill(txn, table, index, process));
  const filled = { ...index, filledTs: yield* storage.currentTs() };
  shared.schema.put({ ...table, indexes: table.indexes.with(-1, filled) });
}

function* backfill(
  txn: Transaction,
  table: TableInfo,
  index: IndexInfo,
  process: Process,
): Wait<void> {
  for (const row of yield* rowsOfTable(txn, table)) {
    const key = indexKey(table, index, row);
    const hasNull = index.columns.some((offset) => row[offset] === null);
    if (index.primary && hasNull)
      throw new SqlError(ER.INVALID_USE_OF_NULL, 'Invalid use of NULL value');
    const distinct = index.unique && !hasNull;
    if (distinct && txn.buffer.get(key) !== undefined) throw duplicateEntry(key);
    txn.buffer.put(key, index.unique ? pick(table, row, table.handle) : [], distinct);
  }
  yield* stall(process, 'sql.slow-backfill', index.space.prefix);
  yield* txn.commit();
}

/** The table without an index. Throws 1091, 1553, and 8200 for a clustered primary key. */
export function withoutIndex(
  session: StatementSession,
  table: TableInfo,
  index: string,
): TableInfo {
  const lower = index.toLowerCase();
  if (lower === 'primary' && table.clustered) {
    const text = 'Unsupported drop primary key when the table is using clustered index';
    throw new SqlError(ER.UNSUPPORTED_DDL_OPERATION, text);
  }
  const fulltextKeys = table.fulltextKeys?.filter(({ name }) => name.toLowerCase() !== lower) ?? [];
  if (fulltextKeys.length < (table.fulltextKeys?.length ?? 0)) return { ...table, fulltextKeys };
  const indexes = table.indexes.filter((each) => each.name.toLowerCase() !== lower);
  if (indexes.length === table.indexes.length) {
    const missing = lower === 'primary' ? "Can't DROP 'PRIMARY'; check that column/key exists" : '';
    throw new SqlError(ER.CANT_DROP_FIELD_OR_KEY, missing || `index ${index} doesn't exist`);
  }
  const without = { ...table, indexes };
  checkIndexDropped(session, without, index);
  return without;
}
