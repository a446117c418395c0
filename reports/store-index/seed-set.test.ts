import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatSeedSet, SeedSet } from './seed-set.ts';

test('a set has exactly the seeds from which it was formatted', () => {
  const property = fc.property(
    fc.uniqueArray(fc.nat(40)),
    fc.bigInt(0n, 2n ** 63n),
    (some, base) => {
      const seeds = some.sort((a, b) => a - b).map((one) => base + BigInt(one));
      const set = new SeedSet(formatSeedSet(seeds));
      const candidates = Array.from({ length: 42 }, (_, at) => `${base + BigInt(at)}`);
      expect([...set]).toEqual(seeds.map(String));
      expect(candidates.filter((seed) => set.has(seed))).toEqual(seeds.map(String));
    },
  );
  fc.assert(property, { seed: 1 });
});

test('the seeds of a shard take one range', () => {
  const seeds = Array.from({ length: 1000 }, (_, at) => 2n + 8n * BigInt(at));
  expect(formatSeedSet([...seeds, 9000n])).toBe('2..7994/8,9000');
});
