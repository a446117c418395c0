import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ResultDigest } from '../../cases/shared/pressure/result-digest.ts';
import { DigestSink } from './digest-sink.ts';

type Rows = readonly (readonly (string | null)[])[];

const [VARCHAR, DOUBLE] = [253, 5];

function checksumOf(rows: Rows, types: readonly number[]): ResultDigest {
  const checksum = new DigestSink();
  checksum.columns(types.map((columnType) => ({ columnType })));
  for (const row of rows)
    checksum.row(row.map((value) => (value === null ? null : Buffer.from(value))));
  return checksum.digest;
}

function compare(a: Rows, b: Rows, isOrdered = false, types = [VARCHAR, VARCHAR]) {
  return checksumOf(a, types).comparedWith(checksumOf(b, types), isOrdered);
}

test('the order of rows matters only under ORDER BY', () => {
  expect(compare([['a'], ['b']], [['b'], ['a']])).toBe('same');
  expect(compare([['a'], ['b']], [['b'], ['a']], true)).toBe('reordered');
  expect(compare([['a'], ['b']], [['a'], ['b']], true)).toBe('same');
});

test('rounding and the representative of a collation make a result approximate', () => {
  expect(compare([['a', '0.3']], [['a', '0.30001']], false, [VARCHAR, DOUBLE])).toBe('approximate');
  expect(compare([['a', '0.3']], [['a', '0.30001']])).toBe('different');
  expect(compare([['Paris ']], [['paris']])).toBe('approximate');
});

test('two results are the same exactly if they are equal as multisets', () => {
  const value = fc.constantFrom(null, '', '1', '2', '12');
  const rows = fc.array(fc.tuple(value, value), { minLength: 2, maxLength: 2 });
  const sorted = (result: Rows): string => String(result.map((row) => JSON.stringify(row)).sort());
  const agrees = (a: Rows, b: Rows) => (compare(a, b) === 'same') === (sorted(a) === sorted(b));
  fc.assert(fc.property(rows, rows, agrees), { seed: 1, numRuns: 500 });
});

test('values that are swapped between two rows make a difference', () => {
  const digit = fc.nat(999).map(String);
  const pair = fc.uniqueArray(digit, { minLength: 2, maxLength: 2 });
  const differs = ([a = '', b = '']: string[], [x = '', y = '']: string[]) =>
    compare(
      [
        [a, x],
        [b, y],
      ],
      [
        [a, y],
        [b, x],
      ],
    ) === 'different';
  fc.assert(fc.property(pair, pair, differs), { seed: 1, numRuns: 500 });
});
