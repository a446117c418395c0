/** The last night of a trend in words, for `report`, the job summary and the index. */

import type { NightlyTrend, TrendNight, WorseFigure } from '../model/store-index.ts';
import { describeFigure } from './comparison-words.ts';

/**
 * One sentence about some soaks of a night. It says that no figure of a scenario is worse only if a
 * regression of each of them could have been seen.
 *
 * @param soaks their names
 */
export function describeTrend(trends: readonly NightlyTrend[], soaks: readonly string[]): string {
  const nights = trends
    .flatMap((trend) => trend.nights.slice(-1))
    .filter(({ name }) => soaks.includes(name));
  if (nights.length === 0) return 'no earlier night has the same set-up';
  const worse = nights.flatMap((night) =>
    (night.worse?.figures ?? []).map((one) => `${describeWorseFigure(one)} in ${nameOf(night)}`),
  );
  if (worse.length > 0) return `worse than before: ${worse.join('; ')}`;
  const decided = nights.filter(({ isDecided }) => isDecided);
  if (decided.length === 0) return 'too few seeds to compare speed and memory with earlier nights';
  const isWhole = decided.length === nights.length && soaks.every((soak) => has(nights, soak));
  const scope = isWhole ? '' : ` of ${decided.map(nameOf).join(', ')}`;
  return `speed and memory${scope} are no worse than on the nights before`;
}

function has(nights: readonly TrendNight[], soak: string): boolean {
  return nights.some(({ name }) => name === soak);
}

function nameOf({ name, scenario = name }: TrendNight): string {
  return scenario;
}

/** `latency without a fault, 15 ms → 40 ms since 2026-11-01`. */
export function describeWorseFigure(figure: WorseFigure): string {
  const { since } = figure;
  return describeFigure(figure) + (since === undefined ? '' : ` since ${since.slice(0, 10)}`);
}
