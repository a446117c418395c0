import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { type Key, makeKey, type Stored } from '../../shared/key.ts';
import { hashText, type Wait } from '../../sim/index.ts';
import { tuplesOf } from '../executor/rows/columns.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import type { IndexInfo, TableInfo } from '../schema/catalog.ts';
import { indexKey } from '../schema/catalog-keys.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { TableName } from '../sql/index.ts';
import type { Transaction } from '../transaction.ts';
import { eachChunk, eachRow } from './table-rows.ts';

/**
 * ADMIN CHECK TABLE: at one timestamp, every index must have exactly the entries that the records
 * require. Both sides are checksummed first, which needs no memory; the inconsistent entry is
 * searched for only if the checksums differ. Throws 8223, naming it. Source: TiDB
 * `executor/admin.go`.
 */
export function* checkTables(session: StatementSession, names: readonly TableName[]): Wait<void> {
  const { storage, shared } = session.node.parts;
  for (const { schema, name } of names) {
    const find = (): TableInfo => shared.schema.table(schema ?? session.database, name);
    const table = find();
    yield* inOwnTransaction(storage, (txn) => checkTable(txn, table, find()));
  }
}

/** @param now the table once the timestamp has arrived; an index may have been dropped by then */
function* checkTable(txn: Transaction, table: TableInfo, now: TableInfo): Wait<void> {
  const kept = table.indexes.filter(({ id }) => now.indexes.some((index) => index.id === id));
  const sums = kept.map((index) => ({
    index,
    expected: new Checksum(),
    found: new Checksum(),
  }));
  yield* eachRow(txn, table, (row) => {
    for (const { index, expected } of sums) expected.add(indexKey(table, index, row));
  });
  for (const { index, expected, found } of sums) {
    yield* eachEntry(txn, index, (key) => found.add(key));
    if (!found.equals(expected)) yield* throwInconsistency(txn, table, index);
  }
}

class Checksum {
  private count = 0;
  private low = 0;
  private high = 0;

  add({ encoded }: Key): void {
    const hash = hashText(encoded);
    this.count++;
    this.low = (this.low + hash) | 0;
    this.high = (this.high + Math.imul(hash ^ (hash >>> 11), 0x9e3779b1)) | 0;
  }

  equals(other: Checksum): boolean {
    return this.count === other.count && this.low === other.low && this.high === other.high;
  }
}

function* throwInconsistency(txn: Transaction, table: TableInfo, index: IndexInfo): Wait<void> {
  const missing = new Map<string, readonly Stored[]>();
  yield* eachRow(txn, table, (row) => missing.set(indexKey(table, index, row).encoded, row));
  let dangling: readonly Stored[] | undefined;
  yield* eachEntry(txn, index, ({ encoded, values }) => {
    if (!missing.delete(encoded)) dangling ??= values;
  });
  const [lost] = missing.values();
  const handle = lost === undefined ? [] : table.handle.map((offset) => lost[offset]);
  const record = lost === undefined ? '' : `handle: ${handle.join(', ')}`;
  throw new SqlError(
    ER.DATA_INCONSISTENT,
    `data inconsistency in table: ${table.name}, index: ${index.name}, ${record}, ` +
      `index-values:"${dangling?.join(', ') ?? ''}" != record-values:"${lost?.join(', ') ?? ''}"`,
  );
}

function eachEntry(txn: Transaction, { space }: IndexInfo, visit: (key: Key) => void): Wait<void> {
  return eachChunk(txn, space, [...space.keyKinds.keys()], (chunk) => {
    for (const values of tuplesOf(chunk)) visit(makeKey(space, values));
  });
}
