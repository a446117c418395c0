import fc from 'fast-check';
import { expect, test } from 'vitest';
import { rankTest } from './rank-test.ts';

test('one stratum gives the Mann-Whitney test by the normal approximation', () => {
  // U is 25 of 25, its mean 12.5 and its variance 25 × 11 / 12, so z is 2.611.
  const { p, isHigher } = rankTest([{ a: [1, 2, 3, 4, 5], b: [6, 7, 8, 9, 10] }]);
  expect([p, isHigher]).toEqual([expect.closeTo(0.009, 4), true]);
});

test('ties count as half, and reduce the variance', () => {
  // U is 12 of 16. Six and two equal values leave a variance of 16 × (9 − 216 / 56) / 12.
  expect(rankTest([{ a: [0, 0, 0, 0], b: [0, 0, 1, 1] }]).p).toBeCloseTo(0.1266, 3);
  expect(rankTest([{ a: [3, 3, 3], b: [3, 3] }]).p).toBe(1);
});

test('another mix of strata is no difference', () => {
  const slow = (n: number): number[] => Array.from({ length: n }, (_, i) => 100 + (i % 2));
  const fast = (n: number): number[] => Array.from({ length: n }, (_, i) => 1 + (i % 2));
  const strata = [
    { a: slow(4), b: slow(40) },
    { a: fast(40), b: fast(4) },
  ];
  expect(rankTest(strata).p).toBe(1);
  const mixed = { a: strata.flatMap(({ a }) => a), b: strata.flatMap(({ b }) => b) };
  expect(rankTest([mixed]).p).toBeLessThan(0.001);
});

test('swapping the sides changes only the direction', () => {
  const samples = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1 });
  const property = fc.property(samples, samples, (a, b) => {
    const [forward, backward] = [rankTest([{ a, b }]), rankTest([{ a: b, b: a }])];
    expect(forward.p).toBeCloseTo(backward.p, 9);
    if (forward.p < 1) expect(forward.isHigher).toBe(!backward.isHigher);
  });
  fc.assert(property, { seed: 1 });
});
