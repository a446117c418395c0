import { type KeySpace, prefixEnd } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import { tuplesOf } from '../executor/rows/columns.ts';
import type { TableInfo } from '../schema/catalog.ts';
import type { Row } from '../schema/catalog-keys.ts';
import type { Transaction } from '../transaction.ts';

/** Scans some columns of all records or index entries, at a transaction's start timestamp. */
export function* eachChunk(
  txn: Transaction,
  space: KeySpace,
  columns: readonly number[],
  visit: (chunk: Chunk) => void,
): Wait<void> {
  const ranges = [{ space, start: space.prefix, end: prefixEnd(space.prefix) }];
  const order = { keepOrder: false, descending: false, limit: undefined };
  const scan = txn.scan({ ranges, readTs: txn.startTs, columns, ...order });
  try {
    for (let chunk = yield* scan.next(); chunk; chunk = yield* scan.next()) visit(chunk);
  } catch (error) {
    // Its other workers would otherwise wait for a reader for ever.
    scan.close();
    throw error;
  }
}

/** Visits all rows of a table in a transaction's snapshot, with columns in table order. */
export function eachRow(txn: Transaction, table: TableInfo, visit: (row: Row) => void): Wait<void> {
  return eachChunk(txn, table.records, table.position, (chunk) => tuplesOf(chunk).forEach(visit));
}

export function* rowsOfTable(txn: Transaction, table: TableInfo): Wait<Row[]> {
  const rows: Row[] = [];
  yield* eachRow(txn, table, (row) => rows.push(row));
  return rows;
}
