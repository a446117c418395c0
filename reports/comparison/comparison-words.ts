/** A comparison in words, for the terminal, the page and the index. */

import { count, counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { formatSize } from '../../base/size.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { FigureUnit } from '../../checker/figures.ts';
import { describeEndings, hasDrasticEnding } from '../../checker/quota/pressure-words.ts';
import { describeHarm } from '../../rules/harm.ts';
import type {
  ComparedFailure,
  ComparedFigure,
  FigureResult,
  ResultComparison,
} from '../model/comparison.ts';

/** A change by this factor must have been visible before a figure is called unchanged. */
export const VISIBLE_RATIO = 2;

/** What to do about `too few samples`. */
export const MORE_SAMPLES =
  'For more samples, run more seeds or longer ones. The same seeds on both sides need the fewest.';

type Values = Pick<ComparedFigure, 'a' | 'b' | 'matched'>;

const FORMATS: Readonly<Record<FigureUnit, (value: number) => string>> = {
  seconds: (value) => span(Math.round(value * SECOND_US)),
  bytes: (value) => formatSize(Math.round(value)),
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
  return ['worse', 'better', 'higher', 'lower'].includes(result);
}

/** `+104 %`; empty if either value is missing, or if the first is zero. */
export function describeChange(figure: Values): string {
  const { a, b } = figure.matched ?? figure;
  if (!a || b === undefined) return '';
  const percent = Math.round(100 * (b / a - 1));
  return `${percent < 0 ? '−' : '+'}${count(Math.abs(percent))} %`;
}

/** `downtime when TiKV was killed, 9.8 s → 20 s`. */
export function describeFigure(figure: ComparedFigure, dayOfA?: string): string {
  const { name, unit, a, b, matched } = figure;
  const day = dayOfA === undefined ? '' : ` on ${dayOfA}`;
  const whole = `${name}, ${formatFigure(a, unit)}${day} → ${formatFigure(b, unit)}`;
  return matched ? `${whole} (${describeMatched(figure)})` : whole;
}

/** `2.2 s → 4 s in the 3 cases that both have`; empty if those are the values of the whole. */
export function describeMatched({ matched, unit }: ComparedFigure): string {
  if (matched === undefined) return '';
  const { a, b, over } = matched;
  return `${formatFigure(a, unit)} → ${formatFigure(b, unit)} in the ${over} that both have`;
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

/** Whether its values are comparable, and B is at least twice as bad, whatever the test says. */
export function looksWorse(figure: ComparedFigure): boolean {
  const { worseIf, result } = figure;
  const { a = 0, b = 0 } = figure.matched ?? figure;
  const direction = b > a ? 'higher' : 'lower';
  return result !== 'incomparable' && direction === worseIf && ratioOf(figure) >= VISIBLE_RATIO;
}

/**
 * Puts first the figures that look worse. Every rise from zero has the same infinite ratio, so a
 * share counts by its points, and a rise from zero of another figure only as a doubling.
 */
export function byWorsening(x: ComparedFigure, y: ComparedFigure): number {
  const sizeOf = (figure: ComparedFigure): number => {
    const { a = 0, b = 0 } = figure.matched ?? figure;
    if (!looksWorse(figure)) return 0;
    if (figure.unit === 'share') return 100 * Math.abs(b - a);
    return a === 0 ? VISIBLE_RATIO : ratioOf(figure);
  };
  return sizeOf(y) - sizeOf(x) || 0;
}

/** `other figures: 3 with no clear difference, 4 with too few samples, 2 left out`. */
export function describeOthers(
  figures: readonly ComparedFigure[],
  label = 'other figures',
): string {
  const counts = [...groupBy(figures, ({ result }) => result)].map(([result, { length }]) => {
    return result === 'incomparable' ? `${length} left out` : `${length} with ${result}`;
  });
  return `${label}: ${counts.join(', ')}`;
}

/** One line for each side: `A: the verification spilled 13 times, and panicked once`. */
export function describeVerifications(
  verification: NonNullable<ResultComparison['verification']>,
): string[] {
  return (['a', 'b'] as const).map((side) => {
    const { total, endings } = verification[side];
    const hasFitted = total === 0 && !hasDrasticEnding(endings);
    const words = hasFitted ? 'stayed within its quota' : describeEndings(endings);
    return `${side.toUpperCase()}: the verification ${words}`;
  });
}

/** `lost data in 2 seeds, a leak in 3 seeds`. */
export function describeFailureHarms(
  failure: ComparedFailure,
  kind: ResultComparison['kind'],
): string {
  const where = (seeds: number): string => (kind === 'run' ? '' : ` in ${counted(seeds, 'seed')}`);
  const harms = failure.harms.map((one) => describeHarm(one.harm) + where(one.count));
  return harms.join(', ') || `no verdict${where(failure.count)}`;
}

/** What has changed from A to B, in one line. */
export function describeComparison(comparison: ResultComparison): string {
  const { failures, figures } = comparison;
  const failuresThat = (wanted: ComparedFailure['change']): string[] => {
    const [worst, ...others] = failures.filter(({ change }) => change === wanted);
    if (worst === undefined) return [];
    const harm = worst.harms[0] && ` (${describeHarm(worst.harms[0].harm)})`;
    const some = counted(others.length + 1, 'failure');
    if (wanted === 'undecided')
      return [`cannot tell whether ${some} would recur${harm ?? ''}: ${worst.reason}`];
    // A rare failure can be absent by chance, so the words must not suggest a fix.
    const verb = wanted === 'disappeared' ? 'did not recur' : wanted;
    return [`${some} ${verb}${harm ?? ''}`];
  };
  const countOf = (...wanted: FigureResult[]): number =>
    figures.filter(({ result }) => wanted.includes(result)).length;
  const figuresThat = (words: string, n: number): string[] =>
    n === 0 ? [] : [`${counted(n, 'figure')} ${n === 1 ? 'is' : 'are'} ${words}`];
  const changes = [
    ...failuresThat('appeared'),
    ...figuresThat('worse', countOf('worse')),
    ...failuresThat('disappeared'),
    ...failuresThat('undecided'),
    ...figuresThat('better', countOf('better')),
    ...figuresThat('different', countOf('higher', 'lower')),
  ];
  const undecided = figures.filter(isUndecided);
  const [suspect] = undecided.filter(looksWorse).sort(byWorsening);
  const example = suspect ? `, such as ${describeFigure(suspect)}` : '';
  const untold = `too few samples to compare ${counted(undecided.length, 'figure')}${example}`;
  const unjudged = (['a', 'b'] as const).find((side) => comparison[side].verdict === 'unknown');
  if (changes.length === 0 && unjudged)
    return `cannot tell: ${unjudged.toUpperCase()} has no verdict`;
  if (changes.length > 0) return [...changes, ...(suspect ? [untold] : [])].join('; ');
  const unchanged = countOf('no clear difference');
  if (unchanged > 0 && undecided.length === 0) return 'no clear difference';
  if (unchanged > 0) return `${untold}; no clear difference in ${count(unchanged)}`;
  const reason = countOf('too few samples') > 0 ? untold : 'no figure is comparable';
  return `no failure appeared or disappeared; ${reason}`;
}
