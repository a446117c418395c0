import fc from 'fast-check';
import { expect, test } from 'vitest';
import { rangesOf, SEED_RANGE } from '../folder/soak-seeds.ts';
import { divideSeeds } from './divide-seeds.ts';
import { countSeeds, type Entry, seedsOfEntry } from './planned.ts';

const DEMAND = fc.oneof(
  fc.constant({}),
  fc.record({ count: fc.integer({ min: 1, max: 9 }) }),
  fc.record({ count: fc.constant(1), fixed: fc.integer({ min: 0, max: 12 }).map(String) }),
);

test('no two combinations share a seed, and each gets what it asks for', () => {
  const property = fc.property(fc.array(DEMAND, { minLength: 1, maxLength: 8 }), (demands) => {
    const shares = divideSeeds([[1n, 200n]], demands).map((text) => SEED_RANGE.parse(text) ?? []);
    expect(new Set(shares.flat()).size).toBe(shares.flat().length);
    for (const [at, demand] of demands.entries()) {
      expect(shares[at]?.length).toBeGreaterThan(0);
      if ('count' in demand) expect(shares[at]).toHaveLength(demand.count);
      if ('fixed' in demand) expect(shares.flat()).toContain(demand.fixed);
    }
  });
  fc.assert(property, { seed: 143 });
});

test('too few seeds are refused with the number that is needed', () => {
  expect(() => divideSeeds([[1n, 2n]], [{}, {}, { count: 2 }])).toThrow(
    '--seeds: the scenarios need at least 4 seeds, but there are 2',
  );
});

test('the shards of a combination have each of its seeds once, and know how many', () => {
  const sizes = fc.tuple(
    fc.integer({ min: 1, max: 30 }),
    fc.nat(9),
    fc.integer({ min: 1, max: 7 }),
  );
  const property = fc.property(sizes, ([size, index, of]) => {
    const seeds = `5..${size + 4}`;
    const entry = { seeds, index, intervals: rangesOf(seeds) } as Partial<Entry> as Entry;
    const shards = Array.from({ length: of }, (_, at) => ({ part: at + 1, of }));
    const parts = shards.map((shard) => [...seedsOfEntry(entry, shard)]);
    expect(parts.flat().sort()).toEqual([...seedsOfEntry(entry, undefined)].sort());
    expect(shards.map((shard) => countSeeds(entry, shard))).toEqual(
      parts.map(({ length }) => length),
    );
  });
  fc.assert(property, { seed: 143 });
});
