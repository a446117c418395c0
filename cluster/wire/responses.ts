import type { SqlError } from '../shared/errors.ts';
import type { QueryResult } from '../shared/session.ts';
import type { ByteWriter } from './byte-writer.ts';
import { STATUS } from './capabilities.ts';
import { guessedType, type WireType, wireType } from './column-type.ts';
import type { PacketWriter } from './packet-writer.ts';
import type { WriteRow } from './rows.ts';

const ERROR = 0xff;
const OK = 0;
const EOF = 0xfe;
/** Length of the fields that follow in a column's definition. */
const FIXED_FIELDS = 12;

/** The fields of an OK packet. */
export type OkFields = Pick<QueryResult, 'affectedRows' | 'lastInsertId' | 'warnings' | 'counted'>;

export const NOTHING: OkFields = { affectedRows: 0, lastInsertId: 0, warnings: 0 };

/** Writes OK; `atEnd` gives it the header that ends rows where CLIENT_DEPRECATE_EOF is on. */
export function writeOk(out: ByteWriter, fields: OkFields, status: number, atEnd = false): void {
  out.u8(atEnd ? EOF : OK);
  out.lenenc(fields.affectedRows);
  out.lenenc(fields.lastInsertId);
  out.u16(status);
  out.u16(Math.min(fields.warnings, 0xffff));
  if (fields.counted === undefined) return;
  const [all, rows, part, some] = fields.counted;
  out.lenencText(`${all}: ${rows}  ${part}: ${some}  Warnings: ${fields.warnings}`);
}

/** Ends rows or definitions: by OK for clients with CLIENT_DEPRECATE_EOF, else by EOF. */
export function writeEnd(out: ByteWriter, fields: OkFields, status: number, byOk: boolean): void {
  if (byOk) writeOk(out, fields, status, true);
  else {
    out.u8(EOF);
    out.u16(Math.min(fields.warnings, 0xffff));
    out.u16(status);
  }
}

export function writeError(out: ByteWriter, { code, sqlState, message }: SqlError): void {
  out.u8(ERROR);
  out.u16(code);
  out.text(`#${sqlState}${message}`);
}

/** A column of a result, as its column definition describes it. */
export interface WireColumn {
  readonly name: string;
  readonly type: WireType;
}

/** The columns of a result. Types that the plan does not provide are inferred from the values. */
export function columnsOf(result: Pick<QueryResult, 'columns' | 'types' | 'rows'>): WireColumn[] {
  const { columns, types, rows } = result;
  return columns.map((name, i) => ({ name, type: wireType(types?.[i] ?? guessedType(rows, i)) }));
}

/** The definition of a parameter; the client chooses its type. */
export const PARAMETER: WireColumn = {
  name: '?',
  type: wireType({ kind: 'string', name: 'VARCHAR', unsigned: false, length: 0, scale: 0 }),
};

/** Writes `ColumnDefinition41`. */
export function writeColumn(out: ByteWriter, { name, type }: WireColumn): void {
  // Catalogue, database, the table's alias and name, the column's alias and name.
  for (const text of ['def', '', '', '', name, name]) out.lenencText(text);
  out.u8(FIXED_FIELDS);
  out.u16(type.collation);
  out.u32(type.length);
  out.u8(type.field);
  out.u16(type.flags);
  out.u8(type.decimals);
  out.u16(0);
}

/** Bytes to encode before checking whether the peer can accept more. */
const SLICE_BYTES = 64 * 1024;

/** How results are encoded. */
interface ResultFormat {
  readonly writeRow: WriteRow;
  /** Status flags of the session. */
  readonly status: number;
  /** CLIENT_DEPRECATE_EOF is on. */
  readonly withoutEof: boolean;
  /** CLIENT_FOUND_ROWS is on. */
  readonly found: boolean;
}

/**
 * Writes the results in order, then the failure that followed them, if any. Yields after each slice
 * of bytes, so a result of any size needs only the memory of one slice.
 */
export function* resultPackets(
  packets: PacketWriter,
  results: readonly QueryResult[],
  failure: SqlError | undefined,
  format: ResultFormat,
): Generator<void, void, void> {
  for (const [i, result] of results.entries()) {
    const more = failure !== undefined || i < results.length - 1;
    const status = format.status | (more ? STATUS.moreResults : 0);
    if (result.columns.length > 0) yield* resultSet(packets, result, { ...format, status });
    else {
      const affectedRows = (format.found ? result.foundRows : undefined) ?? result.affectedRows;
      packets.packet((out) => writeOk(out, { ...result, affectedRows }, status));
    }
  }
  if (failure !== undefined) packets.packet((out) => writeError(out, failure));
}

function* resultSet(
  packets: PacketWriter,
  result: QueryResult,
  { writeRow, status, withoutEof }: ResultFormat,
): Generator<void, void, void> {
  const { bytes } = packets;
  const columns = columnsOf(result);
  packets.packet((out) => out.lenenc(columns.length));
  for (const column of columns) packets.packet((out) => writeColumn(out, column));
  const end = (): void => packets.packet((out) => writeEnd(out, result, status, withoutEof));
  if (!withoutEof) end();
  const types = columns.map(({ type }) => type);
  for (const row of result.rows) {
    packets.begin();
    writeRow(bytes, row, types);
    packets.end();
    if (bytes.length >= SLICE_BYTES) yield;
  }
  end();
}
