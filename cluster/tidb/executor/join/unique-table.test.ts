import { expect, test } from 'vitest';
import { SharedArray } from '../../../shared/columns/shared-array.ts';
import { Rng } from '../../../sim/index.ts';
import { type CodedKeys, UniqueTable } from './unique-table.ts';

const CODES = 40;

/** @param secondKeys the second key of each code; undefined if the code is not in the table */
function tableOf(secondKeys: readonly (number | undefined)[]): UniqueTable {
  const codes = Int32Array.from(
    [...secondKeys.keys()].filter((code) => secondKeys[code] !== undefined),
  );
  const table = new UniqueTable();
  const { length } = codes;
  table.add({
    codes,
    secondKeys: Float64Array.from(codes, (code) => secondKeys[code] ?? 0),
    length,
  });
  table.finishBuild(length);
  return table;
}

function flatCopyOf({ buffer, length }: Float64Array): SharedArray {
  return new SharedArray('flat-copy', buffer, length);
}

function pairsOf(table: UniqueTable, keys: CodedKeys, shared?: SharedArray): number[][] {
  const count = table.find(keys, shared);
  return [[...table.probe.subarray(0, count)], [...table.build.subarray(0, count)]];
}

test.each(['1', '2', '3'])(
  'cached candidates give the same matches across successive tables, seed %s',
  (seed) => {
    const random = new Rng(seed, 'tables');
    const oneIn = (times: number) => random.nextInt(times) === 0;
    const secondKeys = Float64Array.from({ length: 600 }, () => random.nextInt(14) - 2);
    const [usual, other] = [0, 1].map(() =>
      Int32Array.from(secondKeys, () => random.nextInt(CODES)),
    );
    const shared = flatCopyOf(secondKeys);
    const latest: (number | undefined)[] = [];
    for (let round = 0; round < 300; round++) {
      const code = random.nextInt(CODES);
      if (oneIn(40)) latest.length = code;
      else if (oneIn(10)) latest[code] = [undefined, 0, 128][random.nextInt(3)];
      else latest[code] = ((latest[code] ?? 0) % 128) + random.nextInt(4);
      const table = tableOf(latest);
      const from = 200 * random.nextInt(2);
      const length = oneIn(8) ? 300 : 200;
      const codes = (oneIn(10) ? other : usual)?.subarray(
        oneIn(20) ? from + 1 : from,
      ) as Int32Array;
      const keys = { codes, secondKeys: secondKeys.subarray(from), length };
      expect(pairsOf(table, keys, shared)).toEqual(pairsOf(table, keys));
    }
  },
);

test('a shared row below its key is not checked again until a key decreases', () => {
  const keys = { codes: Int32Array.of(0, 0, 1), secondKeys: Float64Array.of(1, 2, 7), length: 3 };
  const shared = flatCopyOf(keys.secondKeys);
  expect(pairsOf(tableOf([2, 7]), keys, shared)[0]).toEqual([1, 2]);
  // Stores never modify a copy; doing so here reveals which rows are read.
  keys.secondKeys[0] = 3;
  expect(pairsOf(tableOf([3, 7]), keys, shared)[0]).toEqual([2]);
  expect(pairsOf(tableOf([3, 6]), keys, shared)[0]).toEqual([0]);
});

test('a shared row does not match a key that has only the same low bits', () => {
  const secondKeys = Float64Array.of(130, 2.5, -126, Number.NaN, 2, 0);
  const keys = { codes: Int32Array.of(0, 0, 0, 1, 0, 1), secondKeys, length: secondKeys.length };
  const shared = flatCopyOf(secondKeys);
  expect(pairsOf(tableOf([2, 0]), keys, shared)[0]).toEqual([4, 5]);
});
