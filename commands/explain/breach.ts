import { type LogEntry, squeezed } from './log-entry.ts';
import type { Refusal, Sign } from './signs.ts';

/** After a refusal, this much silence belongs to no statement. */
const SILENCE_MS = 60_000;
/** The server's choice of a victim has no more of its text. */
const SHORT_SQL = 80;
/** A victim that held this part of the server's limit, or less, is hardly the cause. */
const SMALL = 0.25;

/** Readers that were stopped shortly after each other. */
interface Stopped {
  count: number;
  readonly first: LogEntry;
  last: LogEntry;
  left: number | undefined;
}

/** Everything that a log tells of one statement that needed more memory than it was allowed. */
export class Breach {
  /** First time of each sign. */
  readonly steps = new Map<Sign, number>();
  readonly stopped: Stopped[] = [];
  lastMs: number;
  /** Start of the statement, if an entry tells how long it runs. */
  startMs: number | undefined;
  sql = '';
  digest = '';
  /** In bytes; 0 if no entry tells. */
  quota = 0;
  /** The most memory that it is known to have held; 0 if no entry tells. */
  most = 0;
  /** The server's choice of this statement when the server itself was over its limit. */
  choice: LogEntry | undefined;
  /** The server's account of its own memory at that time, where the choice does not tell. */
  risk: LogEntry | undefined;
  /** How long the statement lived on after that. */
  livedMs = 0;
  /** The server's account of the work that was done. */
  effort: LogEntry | undefined;
  refusal: Refusal | undefined;
  failure: LogEntry | undefined;
  /** Last words of the server that it took along. */
  crash: LogEntry | undefined;
  /** Why no more is to be learnt of it. */
  outcome: 'failed' | 'went on' | 'server ended' | 'log ended' = 'log ended';
  /** Whether the server writes to disk what statements hold above their quota. */
  canSpill = false;

  constructor(
    /** Empty if no entry names one. */
    readonly connection: string,
    public first: LogEntry,
    public fromMs: number,
  ) {
    this.lastMs = fromMs;
  }

  /** The server's limit, in bytes. */
  get serverLimit(): number | undefined {
    return this.choice?.number('tidb_server_memory_limit') ?? this.risk?.number('hard-limit');
  }

  /** Whether the server chose it although most of its memory was held elsewhere. */
  get isSmallVictim(): boolean {
    return this.most > 0 && this.most <= (this.serverLimit ?? 0) * SMALL;
  }

  note(sign: Sign, entry: LogEntry, ms: number, left?: number): void {
    if (!this.steps.has(sign)) this.steps.set(sign, ms);
    this.lastMs = Math.max(this.lastMs, ms);
    const [stopped] = this.stopped;
    if (sign === 'throttled' && stopped !== undefined) {
      // An entry may stand for several lines.
      this.most = Math.max(this.most, entry.number('most', 'consumed') ?? 0);
      stopped.count += entry.number('lines') ?? 1;
      stopped.last = entry;
      stopped.left = left;
      return;
    }
    this.learn(entry);
    if (sign !== 'throttled') return;
    const count = entry.number('lines') ?? 1;
    this.stopped.push({ count, first: entry, last: entry, left });
  }

  learn(entry: LogEntry): void {
    const held = entry.number('mem_max', 'sql memory usage', 'mem-used', 'consumed') ?? 0;
    this.most = Math.max(this.most, held);
    this.quota = entry.number('quota') ?? this.quota;
    const sql = entry.text('sql', 'sql text', 'lastSQL') ?? '';
    if (sql.length > this.sql.length) this.sql = sql;
    this.digest ||= entry.text('sql digest') ?? '';
  }

  /** Takes measures that were against this statement. */
  join(part: Breach): void {
    for (const [sign, ms] of part.steps) {
      this.steps.set(sign, Math.min(ms, this.steps.get(sign) ?? ms));
    }
    if (part.fromMs < this.fromMs) {
      this.fromMs = part.fromMs;
      this.first = part.first;
    }
    this.lastMs = Math.max(this.lastMs, part.lastMs);
    this.quota = part.quota || this.quota;
    this.most = Math.max(this.most, part.most);
    this.stopped.push(...part.stopped);
  }

  /** Whether an entry of the same connection is about its next statement. */
  isOver(entry: LogEntry, ms: number): boolean {
    const start = startOf(entry, ms);
    if (start !== undefined) return start > this.lastMs;
    if (this.refusal !== undefined && ms - this.lastMs > SILENCE_MS) return true;
    return this.hasOtherSql(entry);
  }

  /** Whether an entry has the text of another statement. */
  hasOtherSql(entry: LogEntry): boolean {
    const [ours, theirs] = [this.sql, entry.text('sql', 'sql text') ?? ''].map(squeezed);
    const length = Math.min(ours?.length ?? 0, theirs?.length ?? 0, SHORT_SQL);
    return ours?.slice(0, length) !== theirs?.slice(0, length);
  }

  /**
   * Whether an entry about tokens is of another statement: those of one reader only become fewer,
   * and the next reader's turn comes when it has delegated.
   */
  isOtherReader(left: number | undefined): boolean {
    const before = this.stopped[0]?.left ?? Number.POSITIVE_INFINITY;
    return left !== undefined && left > before && !this.steps.has('delegated');
  }
}

/** The time at which the statement of an entry began, if the entry tells how long it runs. */
export function startOf(entry: LogEntry, ms: number): number | undefined {
  const seconds = entry.number('cost_time');
  return seconds === undefined ? undefined : ms - seconds * 1000;
}

/** The shortest time after which a server logs statements that run for long. */
const LEAST_EXPENSIVE_S = 10;
/** It looks ten times a second, and its limit is in whole seconds. */
const LATENESS_S = 0.25;
const DEFAULT_QUOTA = 2 ** 30;

/**
 * Whether `expensive_query` tells of memory. Until v6.3 the same words stand for a statement over
 * its quota and for one that runs for long.
 */
export function tellsOfMemory(entry: LogEntry): boolean {
  const seconds = entry.number('cost_time') ?? Number.NaN;
  const held = entry.number('mem_max') ?? 0;
  // Since v7.0 a connection is `conn`.
  if (held === 0 || entry.text('conn') !== undefined) return false;
  return seconds < LEAST_EXPENSIVE_S || (seconds % 1 > LATENESS_S && held >= DEFAULT_QUOTA);
}
