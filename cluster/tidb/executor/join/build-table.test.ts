import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chunkOf, columnAt } from '../../../../testing/sql/operator-world.ts';
import { StringColumn } from '../../../shared/columns/column.ts';
import { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { Stored } from '../../../shared/key.ts';
import { BIGINT, type SqlType, TEXT } from '../../schema/catalog-type.ts';
import type { StatementContext } from '../context.ts';
import { BuildTable } from './build-table.ts';

type Row = readonly Stored[];

/** The keys are plain columns, so the context is never read. */
const CONTEXT = {} as StatementContext;

/** The pairs that a table finds, fetched a few at a time, as `probe row: build row`. */
function pairsOf(types: readonly SqlType[], built: readonly Row[][], probed: readonly Row[]) {
  const keys = types.map((type, i) => columnAt(i, type));
  const table = new BuildTable(keys, undefined);
  for (const rows of built) table.add(CONTEXT, chunkOf(types, rows));
  const probe = table.probe(CONTEXT, chunkOf(types, probed), keys);
  const pairs = { probe: new Int32Array(3), build: new Int32Array(3), count: 0 };
  const found: string[] = [];
  do {
    table.match(probe, pairs);
    for (let at = 0; at < pairs.count; at++) found.push(`${pairs.probe[at]}: ${pairs.build[at]}`);
  } while (pairs.count > 0);
  return found;
}

/** The same pairs, by a nested loop. */
function expected(built: readonly Row[][], probed: readonly Row[]): string[] {
  const all = built.flat();
  return probed.flatMap((row, at) =>
    all.flatMap((other, number) =>
      row.every((value, i) => value !== null && value === other[i]) ? [`${at}: ${number}`] : [],
    ),
  );
}

const SMALL = fc.constantFrom<Stored>(null, 0, 1, 2, 3, 5);
const LARGE = fc.constantFrom<Stored>(null, -1, 7, 2 ** 40, -(2 ** 40), 0);
const NAME = fc.constantFrom<Stored>(null, 'a', 'b', 'c', '');

describe.each([
  ['small integers', [BIGINT], [SMALL]],
  ['integers of any size', [BIGINT], [LARGE]],
  ['strings and integers', [TEXT, BIGINT], [NAME, LARGE]],
  ['integers and strings', [BIGINT, TEXT], [SMALL, NAME]],
] as const)('a table of %s', (_, types, values) => {
  const rows = (most: number): fc.Arbitrary<Row[]> =>
    fc.array(fc.tuple(...(values as readonly fc.Arbitrary<Stored>[])), { maxLength: most });

  test('finds equal keys, in insertion order', () => {
    fc.assert(
      fc.property(fc.array(rows(30), { maxLength: 3 }), rows(20), (built, probed) => {
        expect(pairsOf(types, built, probed)).toEqual(expected(built, probed));
      }),
      { seed: 4, numRuns: 200 },
    );
  });
});

test('finds rows whether the first key is skewed or spread', () => {
  const skewed = Array.from({ length: 100 }, (_, i): Row => ['a', i]);
  const spread = Array.from({ length: 100 }, (_, i): Row => [`b${i}`, i]);
  const built = [[...skewed, ...spread]];
  const probed: Row[] = [
    ['a', 99],
    ['b7', 7],
    ['b7', 8],
    ['never stored', 1],
  ];
  expect(pairsOf([TEXT, BIGINT], built, probed)).toEqual(['0: 99', '1: 107']);
});

test('with unique strings, second keys with equal low bits do not match', () => {
  const second = fc.constantFrom<Stored>(0, 1, 127, 128, 129, 192, -1, 2 ** 32, 2 ** 32 + 1);
  const probing = fc.tuple(fc.constantFrom(null, 'u0', 'u1', 'u2', 'v'), fc.option(second));
  // Enough rows for the table to be indexed by code, whatever else the dictionary holds.
  const others = Array.from({ length: 500 }, (_, i): Row => [`w${i}`, 0]);
  fc.assert(
    fc.property(fc.array(second, { maxLength: 3 }), fc.array(probing), (seconds, probed) => {
      const built = [others, seconds.map((value, i): Row => [`u${i}`, value])];
      expect(pairsOf([TEXT, BIGINT], built, probed)).toEqual(expected(built, probed));
    }),
    { seed: 4, numRuns: 200 },
  );
});

test('unique strings are found when probed from another dictionary', () => {
  const chunkWith = (texts: readonly (string | null)[]) => {
    const column = new StringColumn(1, new Dictionary());
    for (const text of texts) column.push(text);
    return { columns: [column], length: texts.length };
  };
  const keys = [columnAt(0, TEXT)];
  const table = new BuildTable(keys, undefined);
  table.add(CONTEXT, chunkWith(['a', 'b', 'c']));
  const pairs = { probe: new Int32Array(3), build: new Int32Array(3), count: 0 };
  table.match(table.probe(CONTEXT, chunkWith(['x', 'c', null, 'a ']), keys), pairs);
  expect(pairs).toEqual({ probe: Int32Array.of(1, 3, 0), build: Int32Array.of(2, 0, 0), count: 2 });
});
