import { describe, expect, test } from 'vitest';
import { newEntry } from './entry.ts';
import { RaftInvariantError, RaftLog } from './log.ts';

/** A log that starts after index 2 of term 1, with entries of these terms. */
function logOf(...terms: number[]): RaftLog<string> {
  return new RaftLog(2, 1, entriesFrom(3, ...terms));
}

function entriesFrom(index: number, ...terms: number[]) {
  return terms.map((term, i) => newEntry(term, index + i, `${term}`, 10));
}

const termsOf = (log: RaftLog<string>): number[] => log.entries.map(({ term }) => term);

describe('a log', () => {
  test('knows the terms of its entries, and of the last compacted entry', () => {
    const log = logOf(1, 2);
    expect([1, 2, 3, 4, 5].map((index) => log.term(index))).toEqual([
      undefined,
      1,
      1,
      2,
      undefined,
    ]);
    expect([log.lastIndex, log.lastTerm]).toEqual([4, 2]);
  });

  test('that is empty ends where it begins', () => {
    expect([logOf().lastIndex, logOf().lastTerm]).toEqual([2, 1]);
  });

  test('is overwritten from the first new entry on', () => {
    const log = logOf(1, 2, 2, 2);
    log.append(entriesFrom(4, 3, 3));
    expect(termsOf(log)).toEqual([1, 3, 3]);
  });

  test('has no gap', () => {
    expect(() => logOf(1).append(entriesFrom(5, 2))).toThrow(RaftInvariantError);
  });

  test('is compacted, and throws for an index that it does not have', () => {
    const log = logOf(1, 2, 3);
    log.compact(4);
    expect([log.truncatedIndex, log.truncatedTerm, ...termsOf(log)]).toEqual([4, 2, 3]);
    log.compact(3);
    expect(log.truncatedIndex).toBe(4);
    expect(() => log.compact(9)).toThrow(RaftInvariantError);
    expect(() => log.truncateFrom(4)).toThrow(RaftInvariantError);
  });

  test('restarts after a snapshot', () => {
    const log = logOf(1, 2, 3);
    log.reset(10, 4);
    expect([log.lastIndex, log.lastTerm, ...termsOf(log)]).toEqual([10, 4]);
  });

  test.each([
    [100, [1, 2, 3]],
    [30, [1, 2, 3]],
    [29, [1, 2]],
    [10, [1]],
    [0, [1]],
  ])('returns at most %i bytes, but at least one entry', (bytes, terms) => {
    expect(
      logOf(1, 2, 3)
        .slice(3, 5, bytes)
        .map(({ term }) => term),
    ).toEqual(terms);
  });

  test.each([
    [5, 2, true],
    [4, 3, true],
    [4, 2, false],
    [9, 1, false],
    [2, 9, true],
  ])('compares itself with a log that ends at %i in term %i', (index, term, upToDate) => {
    expect(logOf(2, 2, 2).isUpToDate(index, term)).toBe(upToDate);
  });

  test.each([
    [9, 9, 8],
    [8, 4, 6],
    [7, 3, 3],
    [8, 2, 3],
    [8, 0, 2],
  ])('for index %i of term %i, can match at most up to %i', (index, term, last) => {
    expect(logOf(1, 4, 4, 4, 5, 5).lastIndexWithin(index, term)).toBe(last);
  });
});
