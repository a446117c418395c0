/** The figures of one run, from the counters of its checks. */

import { max, mean, median } from 'simple-statistics';
import { ifPossible } from '../../base/if-possible.ts';
import type { Counters } from '../../checker/counters.ts';
import type { Figure } from '../../checker/figures.ts';
import { RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import type { RunCheck } from '../../checker/rows/run-check.ts';

export interface SampledRun {
  readonly seed: string;
  /** The name of its case. Seeds are only compared with those of the same case. */
  readonly case: string;
  /** Each has a sample. */
  readonly figures: readonly Figure[];
}

export function figuresOf(
  counters: Counters = {},
  checks: readonly RunCheck[] = RUN_CHECKS,
): Figure[] {
  return checks
    .flatMap((check) => {
      const own = counters[check.name];
      if (typeof own !== 'object') return [];
      // An exception here must not cost a soak its summary.
      return ifPossible(() => check.figures?.(own)) ?? eachCounter(check.name, own);
    })
    .filter(({ samples }) => samples.length > 0);
}

function eachCounter(prefix: string, counters: Counters): Figure[] {
  return Object.entries(counters).flatMap(([key, value = {}]): Figure[] => {
    const name = `${prefix}.${key}`;
    if (typeof value === 'object') return eachCounter(name, value);
    return [{ name, unit: 'count', statistic: 'mean', dependsOn: ['length'], samples: [value] }];
  });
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
