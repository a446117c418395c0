/** The measurements by which two results, and the nights of the trend, are compared. */

import { SECOND_US } from '../../base/time-units.ts';
import { stopsServer } from '../causes/fault-table.ts';
import { samplesIn } from '../histogram.ts';
import type { RowCounters } from './row-counters.ts';
import { figureOf } from './state.ts';

/** One quantity of one run. */
export interface Figure {
  /** Figures with the same name are compared. */
  readonly name: string;
  readonly unit: FigureUnit;
  /** The direction of a regression. */
  readonly worse: 'higher' | 'lower';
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

interface ComparedDeclaration extends Omit<Figure, 'samples'> {
  samplesOf(counters: RowCounters): number[];
}

const HOUR_SECONDS = 3600;

export const COMPARED_FIGURES: readonly ComparedDeclaration[] = [
  {
    name: 'throughput without a fault',
    unit: 'per second',
    worse: 'lower',
    statistic: 'median',
    dependsOn: ['machine'],
    samplesOf: ({ performance }) => samplesIn(performance?.operationsPerHour, HOUR_SECONDS),
  },
  {
    name: 'latency without a fault',
    unit: 'seconds',
    worse: 'higher',
    statistic: 'median',
    dependsOn: ['machine'],
    samplesOf: ({ performance }) => samplesIn(performance?.latencyUs, SECOND_US),
  },
  {
    name: 'mean downtime when a server fails',
    unit: 'seconds',
    worse: 'higher',
    statistic: 'mean',
    dependsOn: ['machine'],
    samplesOf: ({ faults }) =>
      Object.entries(faults?.downtime ?? {})
        .filter(([kind]) => stopsServer(kind.split(' ')[0] ?? ''))
        .flatMap(([, { histogram }]) => samplesIn(histogram, 10)),
  },
  // Fewer cancellations are no gain if they have become panics, so both count.
  {
    name: 'statements over their quota that failed',
    unit: 'share',
    worse: 'higher',
    statistic: 'mean',
    dependsOn: ['length', 'probe'],
    samplesOf(counters) {
      const failed = figureOf('cancelled', counters) + figureOf('panicked', counters);
      return samplesIn({ 0: figureOf('breaches', counters) - failed, 1: failed });
    },
  },
  {
    name: 'peak memory of the verification at full size',
    unit: 'bytes',
    worse: 'higher',
    statistic: 'peak',
    dependsOn: ['length'],
    samplesOf: ({ size }) => samplesIn(size?.peakBytes),
  },
  // Each seed generates another table, so with new seeds only this slope shows a costlier row.
  {
    name: 'memory of the verification per added row',
    unit: 'bytes',
    worse: 'higher',
    statistic: 'median',
    dependsOn: [],
    samplesOf: ({ performance }) => samplesIn(performance?.verificationBytesPer1000AddedRows, 1000),
  },
  {
    name: 'peak resident memory of TiDB',
    unit: 'bytes',
    worse: 'higher',
    statistic: 'peak',
    dependsOn: ['length', 'machine', 'probe'],
    samplesOf: ({ performance }) => samplesIn(performance?.residentBytes),
  },
];

/** The figures of one run that have a sample. */
export function figuresOf(counters: RowCounters): Figure[] {
  return COMPARED_FIGURES.map(({ samplesOf, ...figure }) => ({
    ...figure,
    samples: samplesOf(counters),
  })).filter(({ samples }) => samples.length > 0);
}
