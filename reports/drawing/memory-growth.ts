import type { MemoryReport } from '../model/memory-report.ts';

/** Points of the curve. Each covers several statements, so the pauses between them do not show. */
const POINTS = 120;

export interface MemoryGrowth {
  readonly intervalUs: number;
  readonly atUs: readonly number[];
  /** The highest level of any node in each interval, in bytes; null if no statement grew. */
  readonly peaks: readonly (number | null)[];
}

export function memoryGrowth({ levels, levelUs }: MemoryReport, untilUs: number): MemoryGrowth {
  const intervalUs = levelUs * Math.max(1, Math.ceil(untilUs / POINTS / levelUs));
  // The last interval takes the remainder, which may be too short to contain a whole statement.
  const length = Math.max(1, Math.floor(untilUs / intervalUs));
  const peaks = Array.from({ length }, (): number | null => null);
  for (const { fromUs, consumed } of levels) {
    const at = Math.min(length - 1, Math.floor(fromUs / intervalUs));
    peaks[at] = Math.max(peaks[at] ?? 0, consumed);
  }
  const atUs = peaks.map((_, i) => i * intervalUs);
  // A step needs a point at its end, too.
  return { intervalUs, atUs: [...atUs, untilUs], peaks: [...peaks, peaks.at(-1) ?? null] };
}
