import { sleep, type Wait } from '../../sim/index.ts';
import { addRow } from '../executor/write/write-row.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import type { TableInfo } from '../schema/catalog.ts';
import type { Row } from '../schema/catalog-keys.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Transaction } from '../transaction.ts';
import { splitTableRegions } from './table-context.ts';
import { rowsOfTable } from './table-rows.ts';

/** The schema lease: the longest that a TiDB node takes to see a new schema. */
const LEASE_US = 1_000_000;

/**
 * Replaces a table by `altered`, which has a new id, and copies all rows. Transactions that wrote
 * to the old table can no longer commit (8028).
 */
export function* rewriteTable(
  session: StatementSession,
  table: TableInfo,
  altered: TableInfo,
  newConverter: () => (row: Row) => Row,
): Wait<void> {
  const { storage, shared, process } = session.node.parts;
  yield* splitTableRegions(session, altered);
  shared.schema.retire(table);
  yield* sleep(process, LEASE_US);
  try {
    yield* inOwnTransaction(storage, (txn) => copyRows(txn, table, altered, newConverter()));
  } catch (error) {
    shared.schema.retired.delete(table.id);
    throw error;
  }
  shared.schema.put({ ...altered, filledTs: yield* storage.currentTs() });
}

function* copyRows(
  txn: Transaction,
  table: TableInfo,
  altered: TableInfo,
  convert: (row: Row) => Row,
): Wait<void> {
  for (const row of yield* rowsOfTable(txn, table)) addRow(txn, altered, convert(row));
  yield* txn.commit();
}
