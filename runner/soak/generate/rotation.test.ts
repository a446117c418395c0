import { expect, test } from 'vitest';
import { ALL_CASES, CASES } from '../../../cases/index.ts';
import { caseOfSeed, withSearchFirst } from './rotation.ts';

const LOCAL = { target: 'local' };

function seedsFrom(first: number, length: number): string[] {
  return Array.from({ length }, (_, at) => String(first + at));
}

test(`a local soak of ${ALL_CASES} cases begins with the search, from any four seeds`, () => {
  for (const first of seedsFrom(7_000_000, 30)) {
    const seeds = seedsFrom(Number(first), 4);
    const ordered = withSearchFirst(seeds);
    expect(caseOfSeed(ordered[0] as string, LOCAL)).toBe('memory');
    expect(ordered.toSorted()).toEqual(seeds);
  }
});

test('a local soak still runs every case', () => {
  const cases = seedsFrom(1, 23).map((seed) => caseOfSeed(seed, LOCAL));
  expect(new Set(cases)).toEqual(new Set(Object.keys(CASES)));
});
