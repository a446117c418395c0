/**
 * # Noise is not a regression
 *
 * A figure has changed only if a test says so, and if the change is large enough to matter. What a
 * sample is depends on the results, but a run always has only one peak:
 *
 * | results | a sample | compared within | least change |
 * |---|---|---|---|
 * | two runs, or soaks of the same seeds | an interval, a fault, a statement | a seed | 25 % |
 * | soaks of different seeds | the value of a seed | a case | 10 % |
 *
 * The samples of one run are correlated: a busy machine, for example, slows all of them. So the
 * first kind of comparison requires the larger change. Simulated results of the same seeds need no
 * test, because a repetition gives the same values.
 */
import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import type { Figure } from '../../checker/figures/compared.ts';
import type { ComparedFigure, FigureResult } from '../model/comparison.ts';
import { formatFigure, ratioOf, VISIBLE_RATIO } from './comparison-words.ts';
import { type MatchedFigure, samplesOf, testFigure } from './figure-test.ts';
import { probabilityOfDivision } from './fisher-test.ts';
import { rulesOutRegression } from './rule-out.ts';
import type { SampledRun } from './sampled-run.ts';
import { sizesOf, type TestOutcome } from './stratum.ts';
import { average, typicalOf } from './typical-value.ts';

/** The chance that any figure of two equal builds is called changed, in either direction. */
export const SIGNIFICANCE = 0.02;
/** Every rise from zero has an infinite ratio, so an exact share must also move by this much. */
const LEAST_POINTS = 0.1;
const LEAST_RATIO = { exact: 1.25, paired: 1.25, independent: 1.1 } as const;

export interface FigureRules {
  /** `paired`: the runs with the same seed have the same settings. */
  readonly design: keyof typeof LEAST_RATIO;
  /** Lower than `SIGNIFICANCE` if several comparisons share that. */
  readonly level?: number;
  isComparable(figure: Figure): boolean;
}

/** One figure of each run, by stratum. */
type ByStratum = ReadonlyMap<string, readonly Figure[]>;

interface Measured {
  readonly figure: Figure;
  readonly values: Pick<ComparedFigure, 'a' | 'b' | 'matched' | 'samples'>;
  readonly matched: MatchedFigure;
  /** Absent if it is incomparable, or if no outcome of so few samples could reach the level. */
  readonly test?: TestOutcome;
}

export function compareFigures(
  a: readonly SampledRun[],
  b: readonly SampledRun[],
  given: FigureRules,
): ComparedFigure[] {
  const rules = { level: SIGNIFICANCE, ...given };
  const [ofA, ofB] = [byNameAndStratum(a, rules), byNameAndStratum(b, rules)];
  const measured = [...new Set([...ofB.keys(), ...ofA.keys()])].map((name) =>
    measure(ofA.get(name) ?? new Map(), ofB.get(name) ?? new Map(), rules),
  );
  // Bonferroni's correction: each further figure is another chance of a false alarm.
  const limit = rules.level / Math.max(1, measured.filter(({ test }) => test).length);
  return measured
    .map((one): ComparedFigure => {
      const { name, unit, worse } = one.figure;
      const result = resultOf(one, limit, rules);
      const tested = one.test && { p: one.test.p };
      return { name, unit, worseIf: worse, ...one.values, ...tested, result };
    })
    .sort((x, y) => ORDER[x.result] - ORDER[y.result] || ratioOf(y) - ratioOf(x) || 0);
}

const ORDER: Readonly<Record<FigureResult, number>> = {
  worse: 0,
  better: 0,
  'no clear difference': 1,
  'too few samples': 2,
  incomparable: 3,
};

function byNameAndStratum(
  runs: readonly SampledRun[],
  { design }: FigureRules,
): Map<string, ByStratum> {
  const all = new Map<string, Map<string, Figure[]>>();
  for (const run of runs) {
    const stratum = design === 'independent' ? run.case : run.seed;
    for (const figure of run.figures) {
      const strata = cached(all, figure.name, () => new Map<string, Figure[]>());
      cached(strata, stratum, () => []).push(figure);
    }
  }
  return all;
}

function measure(ofA: ByStratum, ofB: ByStratum, rules: Required<FigureRules>): Measured {
  const [allOfA, allOfB] = [[...ofA.values()].flat(), [...ofB.values()].flat()];
  const figure = (allOfB[0] ?? allOfA[0]) as Figure;
  const strata = [...ofA].flatMap(([stratum, a]) => {
    const b = ofB.get(stratum);
    return b === undefined ? [] : { a, b, weight: 1 / (1 / a.length + 1 / b.length) };
  });
  // The stored figures of a long soak have only each seed's value, which is not a single sample.
  const hasOnlyValues = (runs: readonly Figure[]): boolean =>
    runs.length > 1 && runs.every(({ samples }) => samples.length === 1);
  const isByRun =
    rules.design === 'independent' ||
    figure.statistic === 'peak' ||
    [allOfA, allOfB].some(hasOnlyValues);
  const matched = { all: { a: allOfA, b: allOfB }, strata, isByRun };
  // Both sides weigh a stratum alike, so another mix of cases does not move the tested values.
  const valueOn = (side: 'a' | 'b'): number =>
    average(
      figure,
      strata.map((one) => ({ value: typicalOf(one[side]), weight: one.weight })),
    );
  const samples = samplesOf(matched);
  const whole = {
    ...(allOfA.length > 0 && { a: typicalOf(allOfA) }),
    ...(allOfB.length > 0 && { b: typicalOf(allOfB) }),
  };
  const over = counted(strata.length, rules.design === 'independent' ? 'workload' : 'seed');
  const tested = strata.length > 0 ? { a: valueOn('a'), b: valueOn('b'), over } : undefined;
  const differs = (side: 'a' | 'b'): boolean =>
    formatFigure(tested?.[side], figure.unit) !== formatFigure(whole[side], figure.unit);
  const values = {
    ...whole,
    ...(tested && (differs('a') || differs('b')) && { matched: tested }),
    samples: sizesOf(samples),
  };
  const isTestable =
    rules.design !== 'exact' &&
    rules.isComparable(figure) &&
    2 * probabilityOfDivision(samples) <= rules.level;
  return { figure, values, matched, ...(isTestable && { test: testFigure(matched) }) };
}

function resultOf(measured: Measured, limit: number, rules: FigureRules): FigureResult {
  const { figure, values, matched, test } = measured;
  if (!rules.isComparable(figure)) return 'incomparable';
  const { a = 0, b = 0 } = values.matched ?? values;
  const isHigher = b > a;
  const ratio = ratioOf(values);
  const isLarge = ratio >= LEAST_RATIO[rules.design];
  const change = isHigher === (figure.worse === 'higher') ? 'worse' : 'better';
  if (rules.design === 'exact' && matched.strata.length > 0) {
    const hasMoved = isLarge && (figure.unit !== 'share' || Math.abs(b - a) >= LEAST_POINTS);
    return hasMoved ? change : 'no clear difference';
  }
  if (test === undefined) return 'too few samples';
  if (test.p <= limit && test.isHigher === isHigher && isLarge) return change;
  const isRuledOut = ratio < VISIBLE_RATIO && rulesOutRegression(figure, matched, limit);
  return isRuledOut ? 'no clear difference' : 'too few samples';
}
