import { describe, expect, test } from 'vitest';
import { Rng } from '../../cluster/sim/rng.ts';
import { standingOf } from '../../runner/soak/nights/night-standing.ts';
import { FIGURE_KINDS, soakWithFigure } from '../../testing/samples/sample-figures.ts';
import type { ComparedFigure } from '../model/comparison.ts';
import { compareResults } from './compare.ts';
import { SIGNIFICANCE } from './compare-figures.ts';

type Kind = keyof typeof FIGURE_KINDS;

const times = <T>(n: number, make: (nth: number) => T): T[] =>
  Array.from({ length: n }, (_, nth) => make(nth));

function compared(kind: Kind, a: number[][], b: number[][], firstSeedOfB = 1): ComparedFigure {
  const of = FIGURE_KINDS[kind];
  const { figures } = compareResults(soakWithFigure(of, a), soakWithFigure(of, b, firstSeedOfB));
  return figures[0] as ComparedFigure;
}

test('a throughput that falls to zero in 30 of 40 seeds is worse', () => {
  const soak = (stalled: number) => times(40, (nth) => [nth < stalled ? 0 : 100]);
  for (const firstSeed of [1, 101]) {
    const figure = compared('throughput', soak(0), soak(30), firstSeed);
    expect(figure).toMatchObject({ b: expect.closeTo(25), result: 'worse' });
  }
});

test('a peak that is 20 times higher in one run is never "no clear difference"', () => {
  const level = times(30, (nth) => 100 + (nth % 10));
  const spiked = level.map((bytes, nth) => (nth < 3 ? 20 * bytes : bytes));
  expect(compared('peak', [level], [spiked]).result).toBe('too few samples');
  const soak = times(40, () => level);
  for (const firstSeed of [1, 101]) {
    expect(compared('peak', soak, soak, firstSeed).result).toBe('no clear difference');
    expect(compared('peak', soak, soak.with(0, spiked), firstSeed).result).toBe('too few samples');
  }
});

describe('a share', () => {
  const run = (hits: number, all: number) => [times(all, (nth) => Number(nth < hits))];

  test.each([
    [0, 100, 1, 10, 1 / 11, 'too few samples'],
    [0, 29, 24, 29, 0, 'worse'],
    [0, 10, 0, 10, 1, 'too few samples'],
    [0, 100, 0, 100, 1, 'no clear difference'],
    [100, 100, 100, 100, 1, 'no clear difference'],
  ])('of %i in %i against %i in %i has p = %f: %s', (ofA, inA, ofB, inB, p, result) => {
    const figure = compared('share', run(ofA, inA), run(ofB, inB));
    expect(figure).toMatchObject({ p: expect.closeTo(p, 6), result });
  });
});

describe('with equal distributions, a change is reported at most at the stated level', () => {
  const TRIALS = 1000;
  /** A test that has exactly the level exceeds this in one of 100 such series. */
  const MOST = TRIALS * SIGNIFICANCE + 2.33 * Math.sqrt(TRIALS * SIGNIFICANCE);

  const wide = (rng: Rng): number => Math.exp(rng.nextInt(4000) / 1000);
  const DISTRIBUTIONS = {
    continuous: wide,
    tied: (rng: Rng) => 1 + rng.nextInt(4),
    'half zero': (rng: Rng) => rng.nextInt(2) * wide(rng),
    'mostly zero': (rng: Rng) => Number(rng.nextInt(25) === 0) * wide(rng),
    frequent: (rng: Rng) => rng.nextInt(2),
    rare: (rng: Rng) => Number(rng.nextInt(50) === 0),
  };
  /** The seeds and the samples of each seed of A, those of B, and the first seed of B. */
  const DESIGNS = {
    'two runs': [1, 40, 1, 8, 1],
    'the same seeds': [12, 2, 12, 2, 1],
    'different seeds': [24, 2, 6, 2, 101],
  } as const;
  const CASES = [
    ['latency', 'continuous'],
    ['latency', 'tied'],
    ['throughput', 'half zero'],
    ['peak', 'continuous'],
    ['peak', 'tied'],
    ['downtime', 'half zero'],
    ['downtime', 'mostly zero'],
    ['share', 'frequent'],
    ['share', 'rare'],
  ] as const;

  describe.each(Object.entries(DESIGNS))('for %s', (design, [ofA, inA, ofB, inB, firstSeed]) => {
    test.each(CASES)('a %s that is %s', (kind, distribution) => {
      const rng = new Rng('1', `${design} ${kind} ${distribution}`);
      const side = (seeds: number, samples: number): number[][] =>
        times(seeds, () => times(samples, () => DISTRIBUTIONS[distribution](rng)));
      // The least change is left out, because it would only lower the count.
      const all = times(TRIALS, () => compared(kind, side(ofA, inA), side(ofB, inB), firstSeed));
      expect(all.filter(({ p = 1 }) => p <= SIGNIFICANCE).length).toBeLessThanOrEqual(MOST);
    });
  });

  test('the trend calls a night worse at half of it, although it compares twice', () => {
    const rng = new Rng('1', 'trend');
    const night = (nth: number) => {
      const seeds = times(20, () => [wide(rng)]);
      return soakWithFigure(FIGURE_KINDS.latency, seeds, 100 * nth);
    };
    const all = times(4 * TRIALS, () => standingOf(night(3), [night(2)], night(1)));
    const marked = all.filter(({ step, drift }) => step.length + drift.length > 0);
    expect(marked.length).toBeLessThanOrEqual((4 * TRIALS * SIGNIFICANCE) / 2);
  });
});
