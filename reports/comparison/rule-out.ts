/**
 * # "No clear difference" needs evidence too
 *
 * A test that finds nothing may have been unable to find anything. So a figure is called unchanged
 * only if the same test, at the same level, finds B clearly better than a build that is twice as
 * bad as A. This is a test of non-inferiority.
 */
import { max, mean, min } from 'simple-statistics';
import type { Figure } from '../../checker/figures/compared.ts';
import { VISIBLE_RATIO } from './comparison-words.ts';
import {
  type MatchedFigure,
  mapSamples,
  samplesOf,
  testFigure,
  testSamples,
} from './figure-test.ts';
import { valueOfFigure } from './sampled-run.ts';
import type { Stratum } from './stratum.ts';

/** A share of zero cannot double, so a rise by this much must have been visible instead. */
const VISIBLE_SHARE = 0.25;

/** Whether the samples rule out a regression. */
export function rulesOutRegression(figure: Figure, matched: MatchedFigure, limit: number): boolean {
  if (hasOutlier(figure, matched)) return false;
  // That B is not half of A means that A is not twice B.
  const oriented = figure.worse === 'higher' ? matched : swapped(matched);
  const { p, isHigher } =
    figure.unit === 'share'
      ? testSamples(withRaisedShare(samplesOf(oriented)))
      : testFigure(withDoubledA(oriented));
  return p <= limit && !isHigher;
}

/**
 * Ranks ignore how far one run is from the others, so the worst runs are compared directly. One
 * peak can end a server, so peaks are also compared in each stratum.
 */
function hasOutlier(figure: Figure, { all, strata }: MatchedFigure): boolean {
  return [all, ...(figure.statistic === 'peak' ? strata : [])].some((runs) => {
    const [a, b] = [runs.a.map(valueOfFigure), runs.b.map(valueOfFigure)];
    const [low, high] = figure.worse === 'higher' ? [max(a), max(b)] : [min(b), min(a)];
    return high > low && high >= VISIBLE_RATIO * low;
  });
}

function swapped(matched: MatchedFigure): MatchedFigure {
  return { ...matched, strata: matched.strata.map(({ a, b }) => ({ a: b, b: a })) };
}

/** If every sample is zero, any other value would have been a regression. */
function withDoubledA(matched: MatchedFigure): MatchedFigure {
  const isZero = samplesOf(matched).every(({ a, b }) => [...a, ...b].every((one) => one === 0));
  return mapSamples(matched, (samples, side) =>
    samples.map((one) => (side === 'b' ? one : isZero ? 1 : VISIBLE_RATIO * one)),
  );
}

/** Sets the lowest samples of A to 1. If its share is high, it sets the highest of B to 0. */
function withRaisedShare(strata: readonly Stratum[]): Stratum[] {
  const isLow = mean(strata.flatMap(({ a }) => a)) <= 0.5;
  // A stratum may be too small for a whole sample, so the remainder is carried to the next one.
  let due = 0;
  const replaced = (sorted: number[], value: number): number[] => {
    due += VISIBLE_SHARE * sorted.length;
    const whole = Math.floor(due);
    due -= whole;
    return sorted.fill(value, 0, whole);
  };
  const ascending = (samples: readonly number[]): number[] => samples.toSorted((x, y) => x - y);
  return strata.map(({ a, b }) =>
    isLow ? { a: replaced(ascending(a), 1), b } : { a, b: replaced(ascending(b).reverse(), 0) },
  );
}
