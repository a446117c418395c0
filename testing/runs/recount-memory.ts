/**
 * Counts the memory figures of a ledger run again, from its history and TiDB's logs alone. It
 * imports nothing of Wavetank, so that a mistake there cannot repeat itself here.
 *
 * A line about a spill names no connection. It belongs to the operation that was running under the
 * quota that the line states. The nodes' clocks must be true.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The wall clock of a simulated node when the run begins. */
const START_MS = Date.UTC(2022, 1, 22, 20);
/** The lowest soft limit, as a fraction of the quota. */
const SOFT_LIMIT = 0.8;

interface StoredOperation {
  readonly f: string;
  readonly outcome: string;
  readonly error?: string;
  readonly invokedAtUs: number;
  readonly completedAtUs: number;
  readonly value: { quota?: number | null; from?: number; until?: number; parts?: number } | null;
}

/** A line that states the memory of a statement. */
interface UsageLine {
  readonly atUs: number;
  readonly consumed: number;
  readonly quota: number;
  readonly isSpill: boolean;
}

export interface RecountedStatement {
  readonly isVerification: boolean;
  /** The rows that had been loaded or acknowledged when it began. */
  readonly rows: number;
  readonly ending: 'spilled' | 'forced' | 'cancelled' | 'killed' | 'panicked' | 'other';
  /** When the log first showed it at its quota, to the millisecond. */
  readonly breachUs: number | undefined;
  /** The largest share of its quota that the log shows. */
  readonly share: number;
}

/** The verifications and the statements of the quota probe, in order of their start. */
export function recountStatements(folder: string, defaultQuota: number): RecountedStatement[] {
  const operations = linesIn(folder, 'history-').map((line) => JSON.parse(line) as StoredOperation);
  const lines = linesIn(join(folder, 'logs'), 'tidb-').flatMap((line) =>
    parsed(line, defaultQuota),
  );
  return operations
    .filter(({ f, value }) => (f === 'verify' && !value?.parts) || (f === 'probe' && value?.quota))
    .sort((a, b) => a.invokedAtUs - b.invokedAtUs)
    .map((operation) => {
      const { f, value, invokedAtUs, completedAtUs } = operation;
      const quota = value?.quota ?? defaultQuota;
      const own = lines.filter(
        (line) =>
          line.quota === quota && line.atUs > invokedAtUs - 1000 && line.atUs <= completedAtUs,
      );
      const ending = endingOf(operation, own);
      const atQuota = own.filter(({ consumed }) => consumed >= quota).map(({ atUs }) => atUs);
      // The line of a cancellation does not state the quota, but its error proves the breach.
      if (ending === 'cancelled' || ending === 'panicked') atQuota.push(completedAtUs);
      return {
        isVerification: f === 'verify',
        rows: rowsAt(operations, invokedAtUs),
        ending,
        breachUs: atQuota.length === 0 ? undefined : Math.min(...atQuota),
        share: Math.max(0, ...own.map(({ consumed }) => consumed / quota)),
      };
    });
}

function linesIn(folder: string, prefix: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.startsWith(prefix))
    .flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n'))
    .filter(Boolean);
}

function parsed(line: string, defaultQuota: number): UsageLine | [] {
  if (!line.includes('memory exceeds quota') && !line.includes('expensive_query')) return [];
  const atUs = 1000 * (Date.parse(`${line.slice(1, 24).replaceAll('/', '-')}Z`) - START_MS);
  // The transfers sort under the default quota, and the verification has no Sort.
  if (line.includes('sort_spill.go') && line.includes(`[quota=${defaultQuota}]`)) return [];
  const [, consumed, quota] = /\[consumed=(\d+)\] \[quota=(\d+)\]/.exec(line) ?? [];
  if (quota !== undefined)
    return { atUs, consumed: Number(consumed), quota: Number(quota), isSpill: /spill/.test(line) };
  const [, peak] = /\[mem_max="(\d+) Bytes.*max_causality_id/.exec(line) ?? [];
  return peak ? { atUs, consumed: Number(peak), quota: defaultQuota, isSpill: false } : [];
}

function endingOf(
  { outcome, error = '' }: StoredOperation,
  own: readonly UsageLine[],
): RecountedStatement['ending'] {
  if (error.startsWith('8175 ')) return 'cancelled';
  if (error.startsWith('8176 ')) return 'killed';
  if (error.startsWith('1105 Out Of Memory Quota!')) return 'panicked';
  const spills = own.filter(({ isSpill }) => isSpill);
  if (outcome !== 'ok' || spills.length === 0) return 'other';
  const isAtLimit = ({ consumed, quota }: UsageLine): boolean =>
    consumed >= Math.trunc(SOFT_LIMIT * quota);
  return spills.some(isAtLimit) ? 'spilled' : 'forced';
}

function rowsAt(operations: readonly StoredOperation[], atUs: number): number {
  return operations
    .filter(({ outcome, completedAtUs }) => outcome === 'ok' && completedAtUs <= atUs)
    .reduce((rows, { f, value }) => {
      if (f === 'load') return rows + (value?.until ?? 0) - (value?.from ?? 0);
      return f === 'transfer' ? rows + 2 : rows;
    }, 0);
}
