import { type Histogram, histogramOf } from '../histogram.ts';
import type { PerformanceSamples, RunCheck } from './run-check.ts';

export type PerformanceCounters = {
  /** Intervals without a fault, by the successful operations per hour of the most frequent kind. */
  readonly operationsPerHour: Histogram;
  /** Those intervals, by the median latency of that kind; µs. */
  readonly latencyUs: Histogram;
  /** Runs, by how much the peak of their verifications has grown for 1,000 added rows. */
  readonly verificationBytesPer1000AddedRows?: Histogram;
  /** Only on servers that Wavetank has started: intervals, by the memory of the largest TiDB. */
  readonly residentBytes?: Histogram;
};

const HOUR_SECONDS = 3600;
/** Memory is allocated in chunks, so the slope over fewer added rows is mostly noise. */
const LEAST_ADDED_ROWS = 100;

/** It has no row, because its figures say little until they are compared with others. */
export const PERFORMANCE: RunCheck<PerformanceCounters> = {
  name: 'performance',
  start: () => ({ count: ({ measured }) => countPerformance(measured) }),
  describe: () => ({}),
};

export function countPerformance(measured: PerformanceSamples): PerformanceCounters {
  const { load, verifications, residentBytes } = measured;
  const slope = bytesPerAddedRow(verifications);
  return {
    operationsPerHour: histogramOf(load.map(({ perSecond }) => perSecond * HOUR_SECONDS)),
    latencyUs: histogramOf(load.flatMap(({ latencyUs }) => latencyUs ?? [])),
    ...(slope !== undefined && { verificationBytesPer1000AddedRows: histogramOf([1000 * slope]) }),
    ...(residentBytes.length > 0 && { residentBytes: histogramOf(residentBytes) }),
  };
}

/** Undefined if the table has hardly grown; zero if the memory has not. */
function bytesPerAddedRow(verifications: PerformanceSamples['verifications']): number | undefined {
  const [first, last] = [verifications[0], verifications.at(-1)];
  if (!first || !last || last.rows - first.rows < LEAST_ADDED_ROWS) return undefined;
  return Math.max(0, last.bytes - first.bytes) / (last.rows - first.rows);
}
