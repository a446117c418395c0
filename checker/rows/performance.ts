import { SECOND_US } from '../../base/time-units.ts';
import { type Figure, type Histogram, histogramOf, samplesIn } from '../figures.ts';
import { COMPONENT_NAMES } from '../recovery/downtime-words.ts';
import type { PerformanceSamples, RunCheck } from './run-check.ts';

export type PerformanceCounters = {
  /** Intervals without a fault, by the successful operations per hour of the most frequent kind. */
  readonly operationsPerHour: Histogram;
  /** Those intervals, by the median latency of that kind; µs. */
  readonly latencyUs: Histogram;
  /** Verifications, by their peak memory. */
  readonly verificationBytes: Histogram;
  /** Those that no memory limit has restricted, by their peak for 1,000 rows of the table. */
  readonly verificationBytesPer1000Rows: Histogram;
  /** Runs, by how much the peak of those verifications has grown for 1,000 added rows. */
  readonly verificationBytesPer1000AddedRows?: Histogram;
  /** By component: intervals, by the memory of its largest server. */
  readonly serverBytes: Readonly<Record<string, Histogram>>;
};

const HOUR_SECONDS = 3600;
/** Memory is allocated in chunks, so the slope over fewer added rows is mostly noise. */
const LEAST_ADDED_ROWS = 100;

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
    // In the small tables of generated seeds, the fixed cost of the query exceeds that of its rows.
    {
      name: 'memory of the verification per added row',
      unit: 'bytes',
      worse: 'higher',
      statistic: 'median',
      dependsOn: [],
      samples: samplesIn(counters.verificationBytesPer1000AddedRows, 1000),
    },
    ...Object.entries(counters.serverBytes).map(([component, bytes]) =>
      peakMemory(COMPONENT_NAMES[component] ?? component, bytes, ['length', 'machine', 'probe']),
    ),
  ],
};

export function countPerformance(measured: PerformanceSamples): PerformanceCounters {
  const { load, verifications, serverMemory } = measured;
  const unlimited = verifications.flatMap(({ bytes, rows }) => (rows ? { rows, bytes } : []));
  const perRows = unlimited.map(({ bytes, rows }) => (1000 * bytes) / rows);
  const slope = bytesPerAddedRow(unlimited);
  return {
    operationsPerHour: histogramOf(load.map(({ perSecond }) => perSecond * HOUR_SECONDS)),
    latencyUs: histogramOf(load.flatMap(({ latencyUs }) => latencyUs ?? [])),
    verificationBytes: histogramOf(verifications.map(({ bytes }) => bytes)),
    verificationBytesPer1000Rows: histogramOf(perRows),
    ...(slope !== undefined && { verificationBytesPer1000AddedRows: histogramOf([1000 * slope]) }),
    serverBytes: Object.fromEntries(
      Object.entries(serverMemory).map(([component, bytes]) => [component, histogramOf(bytes)]),
    ),
  };
}

/** Undefined if the table has hardly grown; zero if the memory has not. */
function bytesPerAddedRow(
  verifications: readonly { rows: number; bytes: number }[],
): number | undefined {
  const [first, last] = [verifications[0], verifications.at(-1)];
  if (!first || !last || last.rows - first.rows < LEAST_ADDED_ROWS) return undefined;
  return Math.max(0, last.bytes - first.bytes) / (last.rows - first.rows);
}

function peakMemory(subject: string, bytes: Histogram, dependsOn: Figure['dependsOn']): Figure {
  const name = `peak memory of ${subject}`;
  const samples = samplesIn(bytes);
  return { name, unit: 'bytes', worse: 'higher', statistic: 'peak', dependsOn, samples };
}
