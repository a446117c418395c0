/**
 * # Noise is not a regression
 *
 * A figure has changed only if a rank test says so, and if the change is large enough to matter.
 * What a sample is depends on the results:
 *
 * | results | a sample | compared within | least change |
 * |---|---|---|---|
 * | two runs, or soaks of the same seeds | an interval, a fault, a statement | a seed | 25 % |
 * | soaks of different seeds | the value of a seed | a case | 10 % |
 *
 * The samples of one run share its luck, such as a busy neighbour, so they must differ by more.
 */
import { mean, median, sum } from 'simple-statistics';
import { cached } from '../../base/cached.ts';
import { groupBy } from '../../base/group-by.ts';
import type { Figure } from '../../checker/figures.ts';
import type { ComparedFigure, FigureResult } from '../model/comparison.ts';
import { type RankTest, rankTest, type Stratum } from './rank-test.ts';
import { type SampledRun, valueOfFigure } from './sampled-run.ts';

/** The chance that any figure of two equal builds is called changed, in either direction. */
const SIGNIFICANCE = 0.02;
const LEAST_RATIO = { paired: 1.25, independent: 1.1 } as const;
/** With fewer on one side, the normal approximation of the test does not hold. */
const LEAST_SAMPLES = 5;
/** A sample below this share of the typical non-zero one counts as a zero. */
const NEGLIGIBLE_SHARE = 0.25;

export interface FigureRules {
  /** `paired`: the runs with the same seed have the same settings. */
  readonly design: keyof typeof LEAST_RATIO;
  isComparable(figure: Figure): boolean;
}

/** One figure in the runs of one stratum. */
type Occurrences = readonly [Figure, ...Figure[]];

interface Tested {
  readonly figure: Figure;
  readonly values: Pick<ComparedFigure, 'a' | 'b' | 'samples'>;
  /** Absent if it is incomparable, or has too few samples. */
  readonly test?: RankTest;
}

export function compareFigures(
  a: readonly SampledRun[],
  b: readonly SampledRun[],
  rules: FigureRules,
): ComparedFigure[] {
  const [ofA, ofB] = [byNameAndStratum(a, rules), byNameAndStratum(b, rules)];
  const tested = [...new Set([...ofB.keys(), ...ofA.keys()])].map((name) =>
    testFigure(ofA.get(name) ?? new Map(), ofB.get(name) ?? new Map(), rules),
  );
  // Bonferroni's correction: each further figure is another chance of a false alarm.
  const limit = SIGNIFICANCE / Math.max(1, tested.filter(({ test }) => test).length);
  return tested
    .map((one): ComparedFigure => {
      const { name, unit } = one.figure;
      const result = resultOf(one, limit, rules);
      return { name, unit, ...one.values, ...(one.test && { p: one.test.p }), result };
    })
    .sort((x, y) => ORDER[x.result] - ORDER[y.result] || ratioOf(y) - ratioOf(x) || 0);
}

const ORDER: Readonly<Record<FigureResult, number>> = {
  worse: 0,
  better: 0,
  higher: 0,
  lower: 0,
  'no clear difference': 1,
  'too few samples': 2,
  incomparable: 3,
};

function byNameAndStratum(
  runs: readonly SampledRun[],
  { design }: FigureRules,
): Map<string, Map<string, Occurrences>> {
  const all = new Map<string, Map<string, Figure[]>>();
  for (const run of runs) {
    const stratum = design === 'paired' ? run.seed : run.case;
    for (const figure of run.figures) {
      const strata = cached(all, figure.name, () => new Map<string, Figure[]>());
      cached(strata, stratum, () => []).push(figure);
    }
  }
  return all as Map<string, Map<string, [Figure, ...Figure[]]>>;
}

function testFigure(
  ofA: ReadonlyMap<string, Occurrences>,
  ofB: ReadonlyMap<string, Occurrences>,
  rules: FigureRules,
): Tested {
  const [[figure]] = [...ofB.values(), ...ofA.values()] as [Occurrences];
  const common = [...ofA].flatMap(([stratum, a]) => {
    const b = ofB.get(stratum);
    return b === undefined ? [] : { a, b, weight: 1 / (1 / a.length + 1 / b.length) };
  });
  if (common.length === 0) {
    const [a, b] = [[...ofA.values()].flat(), [...ofB.values()].flat()];
    const values = { ...(a[0] && { a: typicalOf(a) }), ...(b[0] && { b: typicalOf(b) }) };
    return { figure, values: { ...values, samples: [0, 0] } };
  }
  const samplesOf = (figures: readonly Figure[]): readonly number[] =>
    rules.design === 'paired' ? figures.flatMap(testedSamples) : figures.map(valueOfFigure);
  const strataOf = (select: (figures: Occurrences) => readonly Figure[]): Stratum[] =>
    common.map(({ a, b }) => ({ a: samplesOf(select(a)), b: samplesOf(select(b)) }));
  const strata = strataOf((figures) => figures);
  // Both sides weigh a stratum alike, so another mix of cases does not move their values.
  const valueOn = (side: 'a' | 'b'): number =>
    average(
      figure,
      common.map((one) => ({ value: typicalOf(one[side]), weight: one.weight })),
    );
  const samples = sizesOf(strata);
  const all = common.flatMap(({ a, b }) => [...a, ...b]).flatMap((one) => one.samples);
  const nonZero = all.includes(0) ? strataOf(samplesAbove(negligibleIn(all))) : undefined;
  const isTestable = Math.min(...samples) >= LEAST_SAMPLES && rules.isComparable(figure);
  return {
    figure,
    values: { a: valueOn('a'), b: valueOn('b'), samples },
    ...(isTestable && { test: twoPartTest(strata, nonZero) }),
  };
}

/** Memory starts low in every run, so only the upper half of its samples tells about its peak. */
function testedSamples({ statistic, samples }: Figure): readonly number[] {
  if (statistic !== 'peak') return samples;
  const kept = Math.max(LEAST_SAMPLES, Math.ceil(samples.length / 2));
  return samples.toSorted((a, b) => b - a).slice(0, kept);
}

/**
 * Many faults cause no downtime, or hardly any. Those zeros would hide a change of the others,
 * which are therefore also tested alone. That second chance of a false alarm doubles p.
 */
function twoPartTest(strata: readonly Stratum[], nonZero?: readonly Stratum[]): RankTest {
  const whole = rankTest(strata);
  if (nonZero === undefined) return whole;
  const positive = nonZero.filter(({ a, b }) => a.length > 0 && b.length > 0);
  const tests = Math.min(...sizesOf(positive)) < LEAST_SAMPLES ? [] : [rankTest(positive)];
  const [best = whole] = [whole, ...tests].sort((x, y) => x.p - y.p);
  return { ...best, p: Math.min(1, 2 * best.p), leastP: 2 * whole.leastP };
}

/** It comes from both results together, so it favours neither. */
function negligibleIn(samples: readonly number[]): number {
  const positive = samples.filter(Boolean);
  return positive.length === 0 ? 0 : NEGLIGIBLE_SHARE * median(positive);
}

function samplesAbove(least: number): (figures: readonly Figure[]) => Figure[] {
  return (figures) =>
    figures
      .map((figure) => ({ ...figure, samples: figure.samples.filter((one) => one > least) }))
      .filter(({ samples }) => samples.length > 0);
}

function sizesOf(strata: readonly Stratum[]): [a: number, b: number] {
  return [sum(strata.map(({ a }) => a.length)), sum(strata.map(({ b }) => b.length))];
}

/** The value of a figure over some runs. */
function typicalOf(figures: readonly Figure[]): number {
  const values = figures.map((figure) => ({ value: valueOfFigure(figure), weight: 1 }));
  return average(figures[0] as Figure, values);
}

/** Each figure of some runs, the most frequent first. */
export function typicalFigures(
  runs: readonly SampledRun[],
): (Pick<Figure, 'name' | 'unit'> & { readonly value: number })[] {
  const figures = runs.flatMap((run) => run.figures);
  return [...groupBy(figures, ({ name }) => name).values()]
    .sort((x, y) => y.length - x.length)
    .map((same) => ({ name: same[0].name, unit: same[0].unit, value: typicalOf(same) }));
}

/** Rates and sizes of seeds differ by orders of magnitude, so their mean is the geometric one. */
function average(
  { statistic }: Figure,
  parts: readonly { readonly value: number; readonly weight: number }[],
): number {
  const [only] = parts;
  if (only && parts.length === 1) return only.value;
  const meanOf = (of: (value: number) => number, some = parts): number =>
    mean(some.map(({ value, weight }) => weight * of(value))) /
    mean(some.map(({ weight }) => weight));
  const positive = parts.filter(({ value }) => value > 0);
  if (statistic === 'mean' || positive.length === 0) return meanOf((value) => value);
  return Math.exp(meanOf(Math.log, positive));
}

function resultOf(
  { figure, values, test }: Tested,
  limit: number,
  rules: FigureRules,
): FigureResult {
  if (!rules.isComparable(figure)) return 'incomparable';
  if (test === undefined || Math.min(test.p, test.leastP) > limit) return 'too few samples';
  const isHigher = (values.b ?? 0) > (values.a ?? 0);
  const isLarge = ratioOf(values) >= LEAST_RATIO[rules.design];
  if (test.p > limit || test.isHigher !== isHigher || !isLarge) return 'no clear difference';
  const direction = isHigher ? 'higher' : 'lower';
  if (figure.worse === undefined) return direction;
  return figure.worse === direction ? 'worse' : 'better';
}

/** The larger value divided by the smaller one. */
function ratioOf({ a, b }: Pick<ComparedFigure, 'a' | 'b'>): number {
  return a === undefined || b === undefined || a === b ? 1 : Math.max(a, b) / Math.min(a, b);
}
