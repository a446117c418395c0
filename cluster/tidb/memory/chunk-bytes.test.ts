import { expect, test } from 'vitest';
import { type Column, newColumn } from '../../shared/columns/column.ts';
import { share } from '../../shared/columns/column-view.ts';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import type { Stored } from '../../shared/key.ts';
import type { Chunk } from '../chunk.ts';
import { view } from '../executor/rows/columns.ts';
import { BIGINT, decimalType, type SqlType, storageKind, TEXT } from '../schema/catalog-type.ts';
import { chunkBytes, columnBytes, encodedChunkBytes, rowBytes } from './chunk-bytes.ts';

const dictionary = new Dictionary();

function chunk(types: readonly SqlType[], rows: readonly (readonly Stored[])[]): Chunk {
  const columns = types.map((type, i): Column => {
    const column = newColumn(storageKind(type), dictionary);
    for (const row of rows) column.push(row[i] as Stored);
    return column;
  });
  return { columns, length: rows.length };
}

const numbers = (count: number): Chunk =>
  chunk(
    [BIGINT],
    Array.from({ length: count }, (_, i) => [i]),
  );

test('256 integers in a chunk for 1024 take 8432 bytes, and 4096 on disk', () => {
  expect(chunkBytes(numbers(256), [BIGINT], 1024)).toBe(8432);
  expect(rowBytes(numbers(256), [BIGINT])).toBe(4096);
});

test('an integer is eight bytes on the wire, a string its length and an offset', () => {
  expect(encodedChunkBytes(numbers(1000), [BIGINT])).toBe(8 + 8 * 1000);
  const strings = chunk([TEXT], [['ab'], ['cde'], ['']]);
  expect(encodedChunkBytes(strings, [TEXT])).toBe(8 + 8 * 4 + 5);
});

test('a null bitmap is sent only for a column with NULLs, and NULL takes no cell on disk', () => {
  const rows = chunk(
    [BIGINT, TEXT],
    [
      [1, null],
      [null, 'ä€😀'],
    ],
  );
  const types = [BIGINT, TEXT];
  expect(encodedChunkBytes(rows, types)).toBe(8 + 1 + 16 + (8 + 1 + 8 * 3 + 9));
  expect(rowBytes(rows, types)).toBe(2 * 16 + 8 + 9);
  expect(rowBytes(view(rows, 1, 1), types)).toBe(16 + 9);
});

test('a variable-length column starts with eight bytes per cell and grows like a Go slice', () => {
  const empty = 104 + 4 + 8 * 33;
  expect(columnBytes(TEXT, 32, 256)).toBe(empty + 256);
  expect(columnBytes(TEXT, 32, 257)).toBe(empty + 512);
  expect(columnBytes(TEXT, 32, 1025)).toBe(empty + 1280);
  expect(columnBytes(decimalType(30, 2), 32, 0)).toBe(104 + 4 + 32 * 40 + 40);
});

test('the size of any slice of a shared string column is the sum of its lengths', () => {
  const strings = Array.from({ length: 5120 }, (_, i) => 'x'.repeat((i * i) % 23));
  const shared = chunk(
    [TEXT],
    strings.map((text) => [text]),
  );
  for (const column of shared.columns) {
    column.nullFree = true;
    share(column, 'flat-copy');
  }
  for (const start of [0, 1, 255, 256, 3000]) {
    for (const end of [4095, 4096, 5119, 5120]) {
      const bytes = strings.slice(start, end).join('').length + 8 * (end - start);
      expect(rowBytes(view(shared, start, end - start), [TEXT])).toBe(bytes);
    }
  }
});

test('strings appended to a shared column are counted at their own length', () => {
  const column = newColumn('string', dictionary, 4000);
  for (const length of [2000, 4000]) {
    while (column.length < length) column.push('x'.repeat(length / 1000));
    share(column, 'flat-copy');
    const shared = view({ columns: [column], length }, length - 2000, 2000);
    for (const each of shared.columns) each.nullFree = true;
    expect(rowBytes(shared, [TEXT])).toBe(2000 * (8 + length / 1000));
  }
});
