import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Stored } from '../key.ts';
import { type Column, NumberColumn, StringColumn } from './column.ts';
import { Dictionary } from './dictionary.ts';
import { packColumn, unpackColumn } from './packed-column.ts';

function filled(column: Column, values: readonly Stored[]): Column {
  for (const value of values) column.push(value);
  return column;
}

function contents(column: Column): Stored[] {
  return Array.from({ length: column.length }, (_, row) => column.get(row));
}

/** Values that come in runs, and some that do not. */
const runs = fc
  .array(fc.tuple(fc.integer(), fc.integer({ min: -2, max: 2 }), fc.integer({ min: 1, max: 40 })), {
    maxLength: 30,
  })
  .map((list) =>
    list.flatMap(([first, step, count]) =>
      Array.from({ length: count }, (_, i) => first + step * i),
    ),
  );
const integers = fc.oneof(
  runs,
  fc.array(fc.integer({ min: -40_000, max: 40_000 })),
  fc.array(
    fc.option(fc.oneof(fc.maxSafeInteger(), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }))),
  ),
);

test('a packed column holds the same values as before', () => {
  const dictionary = new Dictionary();
  const property = fc.property(integers, (values) => {
    const texts = values.map((value) => (value === null ? null : `${value}`));
    for (const [column, list] of [
      [new NumberColumn(1), values],
      [new StringColumn(1, dictionary), texts],
      [
        new NumberColumn(1, 'real'),
        values.map((value) => (value === null ? null : Number(value) / 3)),
      ],
    ] as const) {
      const plain = contents(filled(column, list));
      expect(contents(unpackColumn(packColumn(column, list.length)))).toEqual(plain);
    }
  });
  // biome-ignore lint/nursery/noFloatingPromises: a synchronous property returns no promise.
  fc.assert(property, { seed: 42, numRuns: 200 });
});
