/** A comparison in words, for the terminal, the page and the index. */

import { count, counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { formatSize } from '../../base/size.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { FigureUnit } from '../../checker/figures.ts';
import { describeHarm } from '../../rules/harm.ts';
import type {
  ComparedFailure,
  ComparedFigure,
  FigureResult,
  ResultComparison,
} from '../model/comparison.ts';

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
export function describeChange({ a, b }: Pick<ComparedFigure, 'a' | 'b'>): string {
  if (!a || b === undefined) return '';
  const percent = Math.round(100 * (b / a - 1));
  return `${percent < 0 ? '−' : '+'}${count(Math.abs(percent))} %`;
}

/** `downtime when TiKV was killed, 9.8 s → 20 s`. */
export function describeFigure({ name, unit, a, b }: ComparedFigure): string {
  return `${name}, ${formatFigure(a, unit)} → ${formatFigure(b, unit)}`;
}

/** `other figures: 3 with no clear difference, 2 incomparable`. */
export function describeOthers(figures: readonly ComparedFigure[]): string {
  const counts = [...groupBy(figures, ({ result }) => result)].map(
    ([result, { length }]) => `${length} ${result === 'incomparable' ? '' : 'with '}${result}`,
  );
  return `other figures: ${counts.join(', ')}`;
}

/** `lost data, a leak in 3 seeds`. */
export function describeFailureHarms(
  failure: ComparedFailure,
  kind: ResultComparison['kind'],
): string {
  const harms = failure.harms.map(({ harm }) => describeHarm(harm)).join(', ') || 'no verdict';
  return kind === 'run' ? harms : `${harms} in ${counted(failure.count, 'seed')}`;
}

/** What has changed from A to B, in one line. */
export function describeComparison({ failures, figures }: ResultComparison): string {
  const failuresThat = (wanted: ComparedFailure['change']): string[] => {
    const [worst, ...others] = failures.filter(({ change }) => change === wanted);
    if (worst === undefined) return [];
    const harm = worst.harms[0] && ` (${describeHarm(worst.harms[0].harm)})`;
    return [`${counted(others.length + 1, 'failure')} ${wanted}${harm ?? ''}`];
  };
  const countOf = (...wanted: FigureResult[]): number =>
    figures.filter(({ result }) => wanted.includes(result)).length;
  const figuresThat = (words: string, n: number): string[] =>
    n === 0 ? [] : [`${counted(n, 'figure')} ${n === 1 ? 'is' : 'are'} ${words}`];
  const changes = [
    ...failuresThat('appeared'),
    ...figuresThat('worse', countOf('worse')),
    ...failuresThat('disappeared'),
    ...figuresThat('better', countOf('better')),
    ...figuresThat('different', countOf('higher', 'lower')),
  ];
  if (changes.length > 0) return changes.join('; ');
  if (countOf('no clear difference') > 0) return 'no clear difference';
  const reason = countOf('incomparable') > 0 ? 'no comparable figure' : 'too few samples';
  return `no failure appeared or disappeared; ${reason}`;
}
