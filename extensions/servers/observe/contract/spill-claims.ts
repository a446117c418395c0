/**
 * Tells the spills of concurrent statements apart. Neither a line about a spill nor a temporary
 * file names its connection, but the line states the quota, and the file its last write.
 */
import { cached } from '../../../../base/cached.ts';
import {
  type ExecutionRecord,
  hasResult,
  wroteToDisk,
} from '../../../../checker/contract/execution.ts';
import { isOutOfSpace } from '../../../../checker/errors/errors.ts';
import type { LoggedSpill } from '../../logs/log-events.ts';

/** The kernel stamps a file with the time of its latest tick. */
const TICK_MS = 10;

/** A leak is decided within seconds of its statement, unless an older one is still running. */
const MAX_WRITERS = 1000;

/** A statement that may have written temporary files; ms since the epoch. */
interface Writer {
  readonly record: ExecutionRecord;
  readonly fromMs: number;
  readonly untilMs: number;
}

export class SpillClaims {
  /** When the latest line of each operator was read, by the quota that it states. */
  private readonly readUs = new Map<number | undefined, Map<string, number>>();
  private readonly writers: Writer[] = [];

  add({ operator, quotaBytes }: LoggedSpill, atUs: number): void {
    cached(this.readUs, quotaBytes, () => new Map()).set(operator, atUs);
  }

  /** For a statement that has run alone. */
  takeAll(): string[] {
    const operators = [...this.readUs.values()].flatMap((each) => [...each.keys()]);
    this.readUs.clear();
    return [...new Set(operators)];
  }

  /** The operators that have spilled under the quota of a statement since it began. */
  under(quotaBytes: number, fromUs: number): string[] {
    const lines = [quotaBytes, undefined].flatMap((quota) => [...(this.readUs.get(quota) ?? [])]);
    return [...new Set(lines.flatMap(([operator, atUs]) => (atUs >= fromUs ? operator : [])))];
  }

  /** Notes a statement that has just ended. */
  ended(record: ExecutionRecord, durationMs: number, untilMs = Date.now()): void {
    if (!wroteToDisk(record) && !ranOutOfSpace(record)) return;
    this.writers.push({ record, fromMs: untilMs - durationMs, untilMs });
    if (this.writers.length > MAX_WRITERS) this.writers.shift();
  }

  /**
   * The statement that has left a file, of those that were running at its last write. One that has
   * failed was stopped in the middle of its work, so it comes before those that have completed.
   * If several are equally likely, the operators of all remain suspects.
   */
  writerAt(modifiedMs: number): ExecutionRecord | undefined {
    const running = this.writers
      .filter(({ fromMs, untilMs }) => fromMs - TICK_MS <= modifiedMs && modifiedMs <= untilMs + 1)
      .map(({ record }) => record);
    const ranks = [
      running.filter(ranOutOfSpace),
      running.filter((one) => !hasResult(one)),
      running,
    ];
    const likeliest = ranks.find(({ length }) => length > 0) ?? [];
    const [writer, other] = likeliest;
    if (writer === undefined || other === undefined) return writer;
    const spilledBy = [...new Set(likeliest.flatMap((one) => one.spilledBy ?? []))];
    return { ...writer, spilledBy };
  }
}

function ranOutOfSpace({ error = '' }: ExecutionRecord): boolean {
  return isOutOfSpace(error);
}
