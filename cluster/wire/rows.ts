import type { Datum } from '../shared/datum.ts';
import { formatDecimal, formatReal } from '../tidb/language.ts';
import type { ByteWriter } from './byte-writer.ts';
import { FIELD, type WireType } from './column-type.ts';
import { writeDatetime, writeTime } from './temporal.ts';

/** Writes one row into a packet's payload. */
export type WriteRow = (out: ByteWriter, row: readonly Datum[], types: readonly WireType[]) => void;

export function datumText(value: Exclude<Datum, null>): string {
  if (typeof value === 'string') return value;
  if (typeof value !== 'object') return String(value);
  if (value.kind === 'decimal') return formatDecimal(value);
  return value.digits === undefined ? formatReal(value.value) : value.value.toFixed(value.digits);
}

/** A row of the text protocol: every value a string. */
export const writeTextRow: WriteRow = (out, row, types) => {
  for (let i = 0; i < types.length; i++) {
    const value = row[i] ?? null;
    if (value === null) out.lenencNull();
    else writeText(out, value, types[i] as WireType);
  }
};

/** The first two bits of a binary row's NULL bitmap are unused. */
const NULL_BITMAP_OFFSET = 2;

/** A row of the binary protocol: a NULL bitmap, then each value in the encoding of its type. */
export const writeBinaryRow: WriteRow = (out, row, types) => {
  out.u8(0);
  const nulls = out.skip((types.length + NULL_BITMAP_OFFSET + 7) >> 3);
  for (let i = 0; i < types.length; i++) {
    const value = row[i] ?? null;
    const type = types[i] as WireType;
    if (value !== null) (BINARY[type.field] ?? writeText)(out, value, type);
    else {
      const bit = i + NULL_BITMAP_OFFSET;
      out.setBits(nulls + (bit >> 3), 1 << (bit & 7));
    }
  }
};

function writeText(out: ByteWriter, value: Exclude<Datum, null>, type: WireType): void {
  const { bytes, field } = type;
  const text = field === FIELD.year && value === 0 ? '0000' : datumText(value);
  if (!bytes || !out.lenencBinary(text)) out.lenencText(text);
}

type WriteValue = (out: ByteWriter, value: Exclude<Datum, null>, type: WireType) => void;

/** The types that are not written as text in a binary row. */
const BINARY: Readonly<Record<number, WriteValue>> = {
  [FIELD.tiny]: (out, value) => out.u8(Number(value)),
  [FIELD.short]: (out, value) => out.u16(Number(value)),
  [FIELD.year]: (out, value) => out.u16(Number(value)),
  [FIELD.int24]: (out, value) => out.u32(Number(value)),
  [FIELD.long]: (out, value) => out.u32(Number(value)),
  [FIELD.longLong]: (out, value) => out.u64(integerOf(value)),
  [FIELD.float]: (out, value) => out.f32(realOf(value)),
  [FIELD.double]: (out, value) => out.f64(realOf(value)),
  [FIELD.date]: (out, value) => writeDatetime(out, datumText(value)),
  [FIELD.datetime]: (out, value) => writeDatetime(out, datumText(value)),
  [FIELD.timestamp]: (out, value) => writeDatetime(out, datumText(value)),
  [FIELD.time]: (out, value) => writeTime(out, datumText(value)),
};

function integerOf(value: Exclude<Datum, null>): number | bigint {
  return typeof value === 'number' || typeof value === 'bigint' ? value : BigInt(datumText(value));
}

function realOf(value: Exclude<Datum, null>): number {
  return typeof value === 'object' && value.kind === 'real'
    ? value.value
    : Number(datumText(value));
}
