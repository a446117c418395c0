/** The figures of one run. */

import { max, mean, median } from 'simple-statistics';
import type { Figure } from '../../checker/figures/compared.ts';

export interface SampledRun {
  readonly seed: string;
  /** The name of its case. Seeds are only compared with those of the same case. */
  readonly case: string;
  /** Each has a sample. */
  readonly figures: readonly Figure[];
}

const STATISTICS: Readonly<Record<Figure['statistic'], (samples: readonly number[]) => number>> = {
  median,
  mean,
  peak: max,
};

/** The one value of a figure in its run. */
export function valueOfFigure({ statistic, samples }: Figure): number {
  return STATISTICS[statistic](samples);
}
