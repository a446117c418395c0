/** What a check has measured, in the form in which two results are compared. */
import { countNames } from './counters.ts';

/** Number of samples by value. As a counter, it adds up over the seeds of a soak. */
export type Histogram = Readonly<Record<string, number>>;

/** One quantity of one run. */
export interface Figure {
  /** Such as `downtime when TiKV was killed`. Figures with the same name are compared. */
  readonly name: string;
  readonly unit: FigureUnit;
  /** Absent if neither direction is a regression. */
  readonly worse?: 'higher' | 'lower';
  /** How its samples become one value. */
  readonly statistic: 'median' | 'mean' | 'peak';
  /** What must be equal in two results, beside their load. */
  readonly dependsOn: readonly FigureCondition[];
  /** In its unit. */
  readonly samples: readonly number[];
}

/** The machine of real servers, the length of the workload, and the quota probe. */
export type FigureCondition = 'machine' | 'length' | 'probe';

/** A `share` is between 0 and 1. */
export type FigureUnit = 'seconds' | 'bytes' | 'per second' | 'share' | 'count';

/** A value is rounded to at most this many steps, so it changes by less than 2 %. */
const STEPS = 64;

/** Rounds the values to few distinct integers, which keeps the histogram small. */
export function histogramOf(values: readonly number[]): Histogram {
  return countNames(
    values.map((value) => {
      let step = 1;
      while (value > STEPS * step) step *= 2;
      return String(Math.round(value / step) * step);
    }),
  );
}

/** @param perUnit how many of the histogram's values make one unit of the figure */
export function samplesIn(histogram: Histogram = {}, perUnit = 1): number[] {
  return Object.entries(histogram).flatMap(([value, times]) =>
    new Array<number>(times).fill(Number(value) / perUnit),
  );
}
