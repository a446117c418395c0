import { expect, test } from 'vitest';
import { differingRows } from './evidence-parts.ts';

/** Each character is a row of one column. */
function diff(expected: string, observed: string) {
  const rowsOf = (text: string): string[][] => [...text].map((cell) => [cell]);
  const { rows, total } = differingRows(
    { title: '', columns: ['c'] },
    rowsOf(expected),
    rowsOf(observed),
  );
  return [rows.map((row) => `${row.expected ?? '_'}${row.observed ?? '_'}`).join(' '), total];
}

test('rows that are missing or extra are listed, and duplicates count', () => {
  expect(diff('aabc', 'abde')).toEqual(['a_ c_ _d _e', 4]);
});

test('a single row on each side is one row that changed', () => {
  expect(diff('abc', 'axc')).toEqual(['bx', 1]);
});

test('results that differ only in their order show the positions', () => {
  expect(diff('abc', 'acb')).toEqual(['bc cb', 2]);
});

test('a long difference is sampled from both sides, and counted in full', () => {
  expect(diff('abcdefghij', 'klmnopqrst')).toEqual(['a_ b_ c_ d_ _k _l _m _n', 20]);
});
