/** The value of a figure over several runs. */
import { sum } from 'simple-statistics';
import { groupBy } from '../../base/group-by.ts';
import type { Figure } from '../../checker/figures/compared.ts';
import { type SampledRun, valueOfFigure } from './sampled-run.ts';

interface Weighted {
  readonly value: number;
  readonly weight: number;
}

/** @param figures the same figure of at least one run */
export function typicalOf(figures: readonly Figure[]): number {
  // A share is that of all samples, so that it agrees with the counts in the result of a soak.
  const values = figures.map((figure) => ({
    value: valueOfFigure(figure),
    weight: figure.unit === 'share' ? figure.samples.length : 1,
  }));
  return average(figures[0] as Figure, values);
}

/** The value of each figure of some runs, by its name. */
export function typicalFigures(runs: readonly SampledRun[]): Map<string, number> {
  const figures = groupBy(
    runs.flatMap((run) => run.figures),
    ({ name }) => name,
  );
  return new Map([...figures].map(([name, same]) => [name, typicalOf(same)]));
}

/**
 * Rates and sizes of seeds differ by orders of magnitude, so their mean is the geometric one. Zeros
 * have no logarithm, so they reduce the mean of the others by their share.
 */
export function average({ statistic }: Figure, parts: readonly Weighted[]): number {
  const [only] = parts;
  if (only && parts.length === 1) return only.value;
  const weightOf = (some: readonly Weighted[]): number => sum(some.map(({ weight }) => weight));
  const meanOf = (of: (value: number) => number, some: readonly Weighted[]): number =>
    sum(some.map(({ value, weight }) => weight * of(value))) / weightOf(some);
  const positive = parts.filter(({ value }) => value > 0);
  if (statistic === 'mean' || positive.length === 0) return meanOf((value) => value, parts);
  return (Math.exp(meanOf(Math.log, positive)) * weightOf(positive)) / weightOf(parts);
}
