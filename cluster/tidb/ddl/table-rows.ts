import { type KeySpace, prefixEnd, type Stored } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import type { TableInfo } from '../schema/catalog.ts';
import type { Transaction } from '../transaction.ts';

/** Reads some columns of all records, or of all entries of an index, at a transaction's start. */
export function* eachChunk(
  txn: Transaction,
  space: KeySpace,
  columns: readonly number[],
  visit: (chunk: Chunk) => void,
): Wait<void> {
  const ranges = [{ space, start: space.prefix, end: prefixEnd(space.prefix) }];
  const order = { keepOrder: false, descending: false, limit: undefined };
  const scan = txn.scan({ ranges, readTs: txn.startTs, columns, ...order });
  for (let chunk = yield* scan.next(); chunk; chunk = yield* scan.next()) visit(chunk);
}

export function rowByRow(visit: (row: Stored[]) => void): (chunk: Chunk) => void {
  return ({ columns, length }) => {
    for (let at = 0; at < length; at++) visit(columns.map((column) => column.get(at)));
  };
}

/** All rows of a table as a transaction sees them, in the order of the table's columns. */
export function* rowsOfTable(txn: Transaction, table: TableInfo): Wait<Stored[][]> {
  const rows: Stored[][] = [];
  const collect = rowByRow((row) => rows.push(row));
  yield* eachChunk(txn, table.records, table.position, collect);
  return rows;
}
