import { SECOND_US } from '../../base/time-units.ts';
import { type Figure, type Histogram, histogramOf, samplesIn } from '../figures.ts';
import { COMPONENT_NAMES } from '../recovery/downtime-words.ts';
import type { PerformanceSamples, RunCheck } from '../run-check.ts';

export type PerformanceCounters = {
  /** Intervals without a fault, by the successful operations per hour of the most frequent kind. */
  readonly operationsPerHour: Histogram;
  /** Those intervals, by the median latency of that kind; µs. */
  readonly latencyUs: Histogram;
  /** Verifications, by their peak memory. */
  readonly verificationBytes: Histogram;
  /** Those that no memory limit has restricted, by their peak for 1,000 rows of the table. */
  readonly verificationBytesPer1000Rows: Histogram;
  /** By component: intervals, by the memory of its largest server. */
  readonly serverBytes: Readonly<Record<string, Histogram>>;
};

const HOUR_SECONDS = 3600;

/** It has no row, because its figures say little until they are compared with others. */
export const PERFORMANCE: RunCheck<PerformanceCounters> = {
  name: 'performance',
  start: () => ({ count: ({ measured }) => countPerformance(measured) }),
  describe: () => ({}),
  figures: (counters) => [
    {
      name: 'throughput without a fault',
      unit: 'per second',
      worse: 'lower',
      statistic: 'median',
      dependsOn: ['machine'],
      samples: samplesIn(counters.operationsPerHour, HOUR_SECONDS),
    },
    {
      name: 'latency without a fault',
      unit: 'seconds',
      worse: 'higher',
      statistic: 'median',
      dependsOn: ['machine'],
      samples: samplesIn(counters.latencyUs, SECOND_US),
    },
    peakMemory('the verification', counters.verificationBytes, ['length']),
    {
      name: 'memory of the verification per row',
      unit: 'bytes',
      worse: 'higher',
      statistic: 'median',
      dependsOn: [],
      samples: samplesIn(counters.verificationBytesPer1000Rows, 1000),
    },
    ...Object.entries(counters.serverBytes).map(([component, bytes]) =>
      peakMemory(COMPONENT_NAMES[component] ?? component, bytes, ['length', 'machine', 'probe']),
    ),
  ],
};

export function countPerformance(measured: PerformanceSamples): PerformanceCounters {
  const { load, verifications, serverMemory } = measured;
  const perRows = verifications.flatMap(({ bytes, rows }) => (rows ? (1000 * bytes) / rows : []));
  return {
    operationsPerHour: histogramOf(load.map(({ perSecond }) => perSecond * HOUR_SECONDS)),
    latencyUs: histogramOf(load.flatMap(({ latencyUs }) => latencyUs ?? [])),
    verificationBytes: histogramOf(verifications.map(({ bytes }) => bytes)),
    verificationBytesPer1000Rows: histogramOf(perRows),
    serverBytes: Object.fromEntries(
      Object.entries(serverMemory).map(([component, bytes]) => [component, histogramOf(bytes)]),
    ),
  };
}

function peakMemory(subject: string, bytes: Histogram, dependsOn: Figure['dependsOn']): Figure {
  const name = `peak memory of ${subject}`;
  const samples = samplesIn(bytes);
  return { name, unit: 'bytes', worse: 'higher', statistic: 'peak', dependsOn, samples };
}
