import fc from 'fast-check';
import { combinations, sum } from 'simple-statistics';
import { expect, test } from 'vitest';
import { fisherTest } from './fisher-test.ts';

const hits = (some: number, all: number): number[] =>
  Array.from({ length: all }, (_, nth) => Number(nth < some));

test("one stratum gives Fisher's test, as for the lady who tastes tea", () => {
  const { p, isHigher } = fisherTest([{ a: hits(1, 4), b: hits(3, 4) }]);
  expect([p, isHigher]).toEqual([expect.closeTo(34 / 70, 9), true]);
});

test('strata with one sample on each side give the sign test', () => {
  const strata = hits(9, 10).map((isUp, nth) => ({ a: [10 * nth + 1], b: [10 * nth + 2 * isUp] }));
  expect(fisherTest(strata).p).toBeCloseTo(22 / 1024, 9);
});

test('p is the share of all divisions whose count is at most as likely as the observed one', () => {
  const side = fc.array(fc.constantFrom(0, 1), { minLength: 1, maxLength: 3 });
  const arbitrary = fc.array(fc.record({ a: side, b: side }), { minLength: 1, maxLength: 2 });
  const property = fc.property(arbitrary, (strata) => {
    let counts = [0];
    for (const { a, b } of strata) {
      const own = combinations([...a, ...b], b.length).map(sum);
      counts = counts.flatMap((before) => own.map((one) => before + one));
    }
    const waysOf = (count: number): number => counts.filter((one) => one === count).length;
    const observed = waysOf(sum(strata.flatMap(({ b }) => b)));
    const rare = counts.filter((one) => waysOf(one) <= observed);
    expect(fisherTest(strata).p).toBeCloseTo(rare.length / counts.length, 9);
  });
  fc.assert(property, { seed: 1 });
});
