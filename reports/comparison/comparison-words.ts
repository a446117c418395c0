/** A comparison in words, for the terminal, the page and the index. */

import { count, counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { FigureUnit } from '../../checker/figures/compared.ts';
import { describeEndings, hasDrasticEnding } from '../../checker/quota/pressure-words.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type {
  ComparedFailure,
  ComparedFigure,
  FigureResult,
  ResultComparison,
} from '../model/comparison.ts';
import { bytes } from '../wording/wording.ts';

/** A change by this factor must have been visible before a figure is called unchanged. */
export const VISIBLE_RATIO = 2;

type Values = Pick<ComparedFigure, 'a' | 'b' | 'matched'>;

const FORMATS: Readonly<Record<FigureUnit, (value: number) => string>> = {
  seconds: (value) => span(Math.round(value * SECOND_US)),
  bytes: (value) => bytes(value),
  'per second': (value) => `${rounded(value)}/s`,
  share: (value) => `${Number((100 * value).toFixed(1))} %`,
  count: rounded,
};

function rounded(value: number): string {
  return value >= 100 ? count(Math.round(value)) : String(Number(value.toPrecision(3)));
}

export function formatFigure(value: number | undefined, unit: FigureUnit): string {
  return value === undefined ? '–' : FORMATS[unit](value);
}

export function hasChanged({ result }: ComparedFigure): boolean {
  return result === 'worse' || result === 'better';
}

/** `+104 %`; empty if either value is missing, or if the first is zero. */
export function describeChange(figure: Values): string {
  const { a, b } = figure.matched ?? figure;
  if (!a || b === undefined) return '';
  const percent = Math.round(100 * (b / a - 1));
  return `${percent < 0 ? '−' : '+'}${count(Math.abs(percent))} %`;
}

/** A figure has one pair of values in a comparison: the pair that was tested. */
export function testedValues(figure: Values): Pick<ComparedFigure, 'a' | 'b'> {
  return figure.matched ?? figure;
}

/** `latency without a fault, 9.8 ms → 20 ms`. */
export function describeFigure(figure: ComparedFigure): string {
  const { a, b } = testedValues(figure);
  return `${figure.name}, ${formatFigure(a, figure.unit)} → ${formatFigure(b, figure.unit)}`;
}

/** Empty if the tested values are those of the whole results. */
export function describeMatched({ matched }: ComparedFigure): string {
  return matched === undefined ? '' : 'over what both have run';
}

/** Whether a regression is neither shown nor ruled out. */
export function isUndecided({ result }: ComparedFigure): boolean {
  return result === 'too few samples' || result === 'incomparable';
}

/** The larger value divided by the smaller one. */
export function ratioOf(figure: Values): number {
  const { a, b } = figure.matched ?? figure;
  return a === undefined || b === undefined || a === b ? 1 : Math.max(a, b) / Math.min(a, b);
}

/** One line for each side: `A: the query that sums all balances spilled 13 times`. */
export function describeVerifications(
  verification: NonNullable<ResultComparison['verification']>,
): string[] {
  return (['a', 'b'] as const).map((side) => {
    const { total, endings } = verification[side];
    const hasFitted = total === 0 && !hasDrasticEnding(endings);
    const words = hasFitted ? 'stayed within its quota' : describeEndings(endings);
    return `${side.toUpperCase()}: the query that sums all balances ${words}`;
  });
}

/** `lost data in 2 seeds`: the worst harm stands for a failure, as in a soak. */
export function describeFailureHarms(
  failure: ComparedFailure,
  kind: ResultComparison['kind'],
): string {
  const where = (seeds: number): string => (kind === 'run' ? '' : ` in ${counted(seeds, 'seed')}`);
  const [worst] = failure.harms;
  return worst ? describeHarm(worst) + where(worst.count) : `no verdict${where(failure.count)}`;
}

/** What has changed from A to B, in one line. */
export function describeComparison(comparison: ResultComparison): string {
  const { failures, figures } = comparison;
  const failuresThat = (wanted: ComparedFailure['change']): string[] => {
    const [worst, ...others] = failures.filter(({ change }) => change === wanted);
    if (worst === undefined) return [];
    const harm = worst.harms[0] && ` (${describeHarm(worst.harms[0])})`;
    const some = counted(others.length + 1, 'failure');
    if (wanted === 'undecided')
      return [`cannot tell whether ${some} would recur${harm ?? ''}: ${worst.reason}`];
    // A rare failure can be absent by chance, so the words must not suggest a fix.
    const verb = wanted === 'disappeared' ? 'did not recur' : wanted;
    return [`${some} ${verb}${harm ?? ''}`];
  };
  const figuresThat = (wanted: FigureResult): string[] => {
    const names = figures.filter(({ result }) => result === wanted).map(({ name }) => name);
    if (names.length > 1) return [`${counted(names.length, 'figure')} are ${wanted}`];
    return names.map((name) => `the figure "${name}" is ${wanted}`);
  };
  const changes = [
    ...failuresThat('appeared'),
    ...figuresThat('worse'),
    ...failuresThat('disappeared'),
    ...failuresThat('undecided'),
    ...figuresThat('better'),
  ];
  if (changes.length > 0) return changes.join('; ');
  const unjudged = (['a', 'b'] as const).find((side) => comparison[side].verdict === 'unknown');
  if (unjudged) return `cannot tell: ${unjudged.toUpperCase()} has no verdict`;
  if (figures.length > 0 && !figures.some(isUndecided)) return 'no clear difference';
  const isComparable = figures.some(({ result }) => result !== 'incomparable');
  if (!isComparable) return 'no failure appeared or disappeared; no figure is comparable';
  const which = figures.every(isUndecided) ? 'the figures' : 'every figure';
  return `no failure appeared or disappeared; too few samples to compare ${which}`;
}

/** `ledger: valid → invalid`. */
export function describeScenarioChanges({ scenarios = [] }: ResultComparison): string[] {
  return scenarios.map(({ name, a, b }) => `${name}: ${a} → ${b}`);
}
