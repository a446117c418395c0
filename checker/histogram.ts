import { countNames } from './counters.ts';

/** Number of samples by value. As a counter, it adds up over the seeds of a soak. */
export type Histogram = Readonly<Record<string, number>>;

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
