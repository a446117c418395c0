/** How the memory of statements approached the quota over a whole run. */
import type { FirstEvents } from '../../checker/quota/pressure-counts.ts';
import type { MemoryReport } from '../model/memory-report.ts';
import { PANIC } from '../wording/panics.ts';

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

/** The first time that any statement of a run reached a stage of memory control. */
export interface Stage {
  readonly name: string;
  readonly action: string;
  readonly atUs: number;
  /** Only of the ledger's verification: the size of its table. */
  readonly rows?: number;
}

const STAGES: readonly (readonly [name: string, actions: readonly string[]])[] = [
  ['throttled', ['rate-limit']],
  ['spilled', ['spill', 'sort-spill', 'agg-spill']],
  ['panicked', [PANIC]],
];

/** The stages that occurred, in order of time. */
export function stagesOf({ actions }: MemoryReport): Stage[] {
  return STAGES.flatMap(([name, kinds]) => {
    const first = actions.find(({ action }) => kinds.includes(action));
    return first === undefined ? [] : { name, action: first.action, atUs: first.atUs };
  }).sort((a, b) => a.atUs - b.atUs);
}

/** The stages of a verification that has ended in panics, in order of time. */
export function verificationStages({ spill, breach, cancel }: FirstEvents): Stage[] {
  return [
    spill ? { ...spill, name: 'spilled', action: 'spill' } : [],
    breach ? { ...breach, name: 'exceeded its quota', action: 'breach' } : [],
    cancel ? { ...cancel, name: 'panicked', action: PANIC } : [],
  ]
    .flat()
    .sort((a, b) => a.atUs - b.atUs);
}
