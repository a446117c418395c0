/** Selects the samples of a figure, and the test that is valid for them. */
import { max, median, sum } from 'simple-statistics';
import type { Figure } from '../../checker/figures/compared.ts';
import { fisherTest } from './fisher-test.ts';
import { rankTest } from './rank-test.ts';
import { valueOfFigure } from './sampled-run.ts';
import { type Stratum, sizesOf, type TestOutcome, tiesOf } from './stratum.ts';

/** With fewer on one side, the normal approximation of the rank test does not hold. */
const LEAST_RANKED = 5;
/** A sample below this share of the typical non-zero one counts as a zero. */
const NEGLIGIBLE_SHARE = 0.25;

/** One figure of each run of both results. */
type Runs = Readonly<Record<'a' | 'b', readonly Figure[]>>;

export interface MatchedFigure {
  readonly all: Runs;
  /** Only the strata that both results have. */
  readonly strata: readonly Runs[];
  /** Whether a run gives one sample, its value, instead of all that it has measured. */
  readonly isByRun: boolean;
}

export function samplesOf({ strata, isByRun }: MatchedFigure): Stratum[] {
  const of = (runs: readonly Figure[]): number[] =>
    isByRun ? runs.map(valueOfFigure) : runs.flatMap(({ samples }) => samples);
  return strata.map(({ a, b }) => ({ a: of(a), b: of(b) }));
}

/** Replaces the samples of each run. A run or a stratum that has none left is dropped. */
export function mapSamples(
  matched: MatchedFigure,
  change: (samples: readonly number[], side: 'a' | 'b') => number[],
): MatchedFigure {
  const changed = (runs: readonly Figure[], side: 'a' | 'b'): Figure[] =>
    runs
      .map((figure) => ({ ...figure, samples: change(figure.samples, side) }))
      .filter(({ samples }) => samples.length > 0);
  const strata = matched.strata
    .map(({ a, b }) => ({ a: changed(a, 'a'), b: changed(b, 'b') }))
    .filter(({ a, b }) => a.length > 0 && b.length > 0);
  return { ...matched, strata };
}

/**
 * Many faults cause no downtime, or hardly any. Those zeros would hide a change of the others,
 * which are therefore also tested alone. That second chance of a false alarm doubles p.
 */
export function testFigure(matched: MatchedFigure): TestOutcome {
  const whole = testSamples(samplesOf(matched));
  const all = matched.strata.flatMap(({ a, b }) => [...a, ...b]).flatMap((one) => one.samples);
  const positive = all.filter((one) => one > 0);
  if (positive.length === all.length || new Set(positive).size < 2) return whole;
  const least = NEGLIGIBLE_SHARE * median(positive);
  const nonZero = mapSamples(matched, (samples) => samples.filter((one) => one > least));
  const part = testSamples(samplesOf(nonZero));
  const best = part.p < whole.p ? part : whole;
  return { ...best, p: Math.min(1, 2 * best.p) };
}

/** The exact test takes few samples, and those of which half are equal, as they are in a share. */
export function testSamples(strata: readonly Stratum[]): TestOutcome {
  const varied = strata.filter((stratum) => tiesOf(stratum).length > 1);
  const sizes = sizesOf(varied);
  const tied = sum(varied.map((stratum) => max(tiesOf(stratum))));
  const isExact = Math.min(...sizes) < LEAST_RANKED || 2 * tied >= sum(sizes);
  return isExact ? fisherTest(varied) : rankTest(varied);
}
