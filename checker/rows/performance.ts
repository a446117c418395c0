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
const LEAST_ADDED_SHARE = 0.25;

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

/**
 * Undefined if the table has hardly grown; zero if the memory has not. A fault can halve the peak
 * of one verification, so this is the median of the slopes from the first half to the second.
 */
function bytesPerAddedRow(verifications: PerformanceSamples['verifications']): number | undefined {
  const [first, last] = [verifications[0], verifications.at(-1)];
  if (!first || !last) return undefined;
  if (last.rows - first.rows < Math.max(LEAST_ADDED_ROWS, LEAST_ADDED_SHARE * first.rows)) {
    return undefined;
  }
  const half = Math.ceil(verifications.length / 2);
  const slopes = verifications.flatMap((earlier, at) => {
    const later = verifications[at + half];
    if (later === undefined || later.rows <= earlier.rows) return [];
    return Math.max(0, later.bytes - earlier.bytes) / (later.rows - earlier.rows);
  });
  return slopes.sort((a, b) => a - b)[slopes.length >> 1];
}
