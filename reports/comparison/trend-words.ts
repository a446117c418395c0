/** The last night of a trend in words, for `report`, the job summary and the index. */
import { count, counted } from '../../base/counted.ts';
import type { NightlyTrend, TrendNight, WorseFigure } from '../model/store-index.ts';
import { byWorsening, describeFigure, looksWorse } from './comparison-words.ts';

/**
 * One sentence about some soaks of a night. It says that no figure is worse only if a regression of
 * each figure of each soak could have been seen.
 *
 * @param soaks their names
 */
export function describeTrend(trends: readonly NightlyTrend[], soaks: readonly string[]): string {
  const nights = lastNightsOf(trends, soaks);
  if (nights.length === 0) return 'no earlier night has figures of the same set-up';
  const parts = [...describeWorse(nights), ...describeOtherFigures(trends, soaks)];
  return parts.join('; ') || 'no figure is clearly worse than on the nights before';
}

/** The clauses of that sentence about the figures that are not clearly worse. */
export function describeOtherFigures(
  trends: readonly NightlyTrend[],
  soaks: readonly string[],
): string[] {
  const nights = lastNightsOf(trends, soaks);
  const alone = soaks.filter((soak) => !nights.some(({ name }) => name === soak));
  return [
    ...describeUndecided(nights),
    ...(alone.length > 0 ? [`${alone.join(', ')} had nothing to compare with`] : []),
  ];
}

function lastNightsOf(trends: readonly NightlyTrend[], soaks: readonly string[]): TrendNight[] {
  return trends
    .flatMap(({ nights }) => nights.slice(-1))
    .filter(({ name }) => soaks.includes(name));
}

function describeWorse(nights: readonly TrendNight[]): string[] {
  const listed = (isDrift: boolean, lead: string): string[] => {
    const figures = nights.flatMap(({ name, scenario = name, worse }) =>
      (worse?.figures ?? [])
        .filter((figure) => (figure.since !== undefined) === isDrift)
        .map((figure) => `${describeWorseFigure(figure)} in ${scenario}`),
    );
    return figures.length === 0 ? [] : [`${lead}: ${figures.join('; ')}`];
  };
  return [
    ...listed(false, 'worse than the nights before'),
    ...listed(true, 'worse than the oldest night'),
  ];
}

/** `downtime when TiKV was killed, 15 s → 2 min since 2026-11-01`. */
export function describeWorseFigure(figure: WorseFigure): string {
  const { since, against } = figure;
  if (since === undefined) return describeFigure(figure, against?.slice(0, 10));
  return `${describeFigure(figure)} since ${since.slice(0, 10)}`;
}

function describeUndecided(nights: readonly TrendNight[]): string[] {
  const undecided = nights
    .flatMap(({ name, scenario = name, undecided = [] }) =>
      undecided.map((figure) => ({ ...figure, soak: scenario })),
    )
    .sort(byWorsening);
  const [first] = undecided;
  if (first === undefined) return [];
  const notWorse = nights.reduce((total, night) => total + night.notWorse, 0);
  const example = looksWorse(first)
    ? `, such as ${describeWorseFigure(first)} in ${first.soak}`
    : '';
  const verb = notWorse === 1 ? 'is' : 'are';
  return [
    `too few samples to compare ${counted(undecided.length, 'figure')}${example}`,
    ...(notWorse > 0 ? [`${count(notWorse)} ${verb} not clearly worse`] : []),
  ];
}
