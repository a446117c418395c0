import type { MemoryReport } from '../model/memory-report.ts';
import type { Phase } from '../model/run-report.ts';

/**
 * Downsamples a time series without losing its spikes and stalls.
 *
 * Rows are selected, never averaged, so every row shown was measured. Each bucket of consecutive
 * rows is reduced to its first row and the rows with each column's minimum and maximum. All rows
 * inside the `keep` window (around the first violation) are retained. This is M4 (Jugel et al.,
 * VLDB 2014), applied to several columns that share one time axis.
 */

/** One column of measurements; null where nothing was measured. */
export type Measurements = readonly (number | null)[];

/** Columns of equal length over one ascending time axis. */
export interface SampledSeries {
  /** Virtual time in µs. */
  readonly atUs: readonly number[];
  readonly columns: readonly Measurements[];
}

/** A closed interval of virtual time, in µs. */
export interface TimeWindow {
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * The indices to keep, ascending: at most about `limit` outside `keep`, and all of those inside.
 * A series that is short enough is kept whole.
 */
export function rowsToKeep(series: SampledSeries, limit: number, keep?: TimeWindow): number[] {
  const rows = series.atUs.length;
  if (rows <= limit) return Array.from({ length: rows }, (_, row) => row);
  const perBucket = 1 + 2 * series.columns.length;
  const buckets = Math.max(1, Math.floor(limit / perBucket));
  const size = Math.ceil(rows / buckets);
  const chosen = new Set<number>();
  for (let start = 0; start < rows; start += size) {
    chooseExtremes(series, start, Math.min(rows, start + size), chosen);
  }
  chosen.add(rows - 1);
  series.atUs.forEach((at, row) => {
    if (keep !== undefined && at >= keep.fromUs && at <= keep.toUs) chosen.add(row);
  });
  return [...chosen].sort((a, b) => a - b);
}

function chooseExtremes(
  series: SampledSeries,
  start: number,
  end: number,
  chosen: Set<number>,
): void {
  chosen.add(start);
  for (const column of series.columns) {
    let low = -1;
    let high = -1;
    for (let row = start; row < end; row++) {
      const value = column[row] ?? null;
      if (value === null) continue;
      if (low < 0 || value < (column[low] as number)) low = row;
      if (high < 0 || value > (column[high] as number)) high = row;
    }
    if (low >= 0) chosen.add(low).add(high);
  }
}

/** Maximum number of rows drawn. */
const ROW_LIMIT = 4_000;

/** Memory levels of all nodes on one time axis. Only growth is recorded, so other rows are 0. */
export function levelRows({ levels, levelUs }: MemoryReport) {
  const times = new Set<number>();
  const byNode = new Map<string, Map<number, number>>();
  for (const { node, fromUs, consumed } of levels) {
    times.add(fromUs).add(fromUs + levelUs);
    const known = byNode.get(node) ?? new Map<number, number>();
    byNode.set(node, known.set(fromUs, consumed));
  }
  const all = [...times].sort((a, b) => a - b);
  const names = [...byNode.keys()].sort();
  const columns = names.map((node) => all.map((at) => byNode.get(node)?.get(at) ?? 0));
  const rows = rowsToKeep({ atUs: all, columns }, ROW_LIMIT);
  const pick = (column: readonly number[]): number[] => rows.map((row) => column[row] as number);
  return {
    atUs: pick(all),
    nodes: names.map((node, i) => ({ node, values: pick(columns[i] as number[]) })),
  };
}

/** Operations per second, in buckets that begin at `atUs`. */
export interface Rates {
  readonly atUs: readonly number[];
  readonly bucketUs: number;
  readonly rates: readonly number[];
}

/**
 * The peak rate of the safety phase, which sets the scale of a chart: setup and recovery can have
 * much higher bursts. Buckets that only partly overlap the phase count only if none is fully inside
 * it, as in a short run.
 */
export function mostUnderFaults(
  { atUs, bucketUs, rates }: Rates,
  phases: readonly Phase[],
): number {
  const safety = phases.find(({ name }) => name === 'safety');
  if (safety === undefined) return 0;
  const { fromUs, untilUs } = safety;
  const startOf = (i: number): number => atUs[i] ?? 0;
  const own = rates.filter((_, i) => startOf(i) >= fromUs && startOf(i) + bucketUs <= untilUs);
  const touched = rates.filter((_, i) => startOf(i) + bucketUs > fromUs && startOf(i) < untilUs);
  return Math.max(0, ...(own.length > 0 ? own : touched));
}
