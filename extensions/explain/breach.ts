import type { LoggedPanic } from '../../checker/contract/execution.ts';
import { type LogEntry, withoutSpaces } from '../../runner/logs/log-entry.ts';
import type { EntryKind } from './entry-kind.ts';
import type { LimitError, ReachedLimit } from './limit-error.ts';

/** A statement that held this much is reported even without a breach. It is the default quota. */
export const LARGE_STATEMENT_BYTES = 2 ** 30;

/** This long after a limit error, an entry of the same connection is about a later statement. */
const SILENCE_MS = 60_000;
/** The entry that selects a victim truncates its SQL to about this length. */
const SHORT_SQL_CHARS = 80;
/** A victim that held at most this fraction of the server limit is unlikely to be the cause. */
const SMALL_VICTIM = 0.25;
/** A statement that is seen running this long after its cancellation is stuck. */
const HANG_MS = 5000;

/** Consecutive throttle entries. */
interface ThrottleRun {
  count: number;
  readonly first: LogEntry;
  last: LogEntry;
  remaining: number | undefined;
}

/** Everything that a log records about one statement that reached a limit, or held much memory. */
export class LoggedBreach {
  /** The first time of each kind of entry. */
  readonly steps = new Map<EntryKind, number>();
  readonly throttles: ThrottleRun[] = [];
  lastMs: number;
  /** The start of the statement, if an entry has its running time. */
  startMs: number | undefined;
  /** The last time that a periodic entry showed it running. */
  runningMs = Number.NEGATIVE_INFINITY;
  sql = '';
  digest = '';
  /** In bytes; 0 if unknown. */
  quota = 0;
  /** The most memory that it is known to have held; 0 if unknown. */
  peak = 0;
  /** The entry in which the server, over its own limit, selected this statement as its victim. */
  selection: LogEntry | undefined;
  /** The server's memory at that time, where the selection lacks it. */
  risk: LogEntry | undefined;
  /** How long the statement kept running after that. */
  survivedMs = 0;
  /** The latest entry with the statistics of the statement. */
  progress: LogEntry | undefined;
  error: LimitError | undefined;
  /** The panics of its session and its workers, other than cancellations. */
  readonly panics: LoggedPanic[] = [];
  /** The entry with the error that the client received. */
  failure: LogEntry | undefined;
  /** The panic with which it crashed the server. */
  crash: LogEntry | undefined;
  /** Why no more entries can belong to it. */
  outcome: 'failed' | 'connection continued' | 'server ended' | 'log ended' = 'log ended';
  /** Whether entries without a connection were attributed to it. */
  hasInferredEntries = false;

  constructor(
    /** Empty if no entry names one. */
    readonly connection: string,
    public first: LogEntry,
    public fromMs: number,
  ) {
    this.lastMs = fromMs;
  }

  get limit(): ReachedLimit {
    if (this.selection !== undefined) return 'server';
    return this.error?.limit ?? (this.steps.has('spill failed') ? 'spill' : 'quota');
  }

  /** Empty if no entry names one. */
  get user(): string {
    const [, name] = /user:([^\s,]*)/.exec(this.failure?.text('connInfo') ?? '') ?? [];
    return name ?? this.progress?.text('user') ?? '';
  }

  get isInTransaction(): boolean {
    return /inTxn:1/.test(this.failure?.text('status') ?? '');
  }

  /** In bytes. */
  get serverLimit(): number | undefined {
    return this.selection?.number('tidb_server_memory_limit') ?? this.risk?.number('hard-limit');
  }

  /** Whether the server selected it although most of the memory was held elsewhere. */
  get isSmallVictim(): boolean {
    return this.peak > 0 && this.peak <= (this.serverLimit ?? 0) * SMALL_VICTIM;
  }

  /** Whether the log shows no limit, but only that it was large or panicked. */
  get hasNoLimit(): boolean {
    return this.error === undefined && [...this.steps.keys()].every((kind) => kind === 'failed');
  }

  /** When the server first tried to stop it. */
  get stopMs(): number | undefined {
    const { steps } = this;
    return steps.get('kill initiated') ?? steps.get('worker panic') ?? steps.get('error');
  }

  /** How long it was still running after the server tried to stop it; 0 if it was not stuck. */
  get hungMs(): number {
    const ms = this.runningMs - (this.stopMs ?? Number.POSITIVE_INFINITY);
    return ms >= HANG_MS ? ms : 0;
  }

  get isHung(): boolean {
    return !this.hasEnded && this.hungMs > 0;
  }

  /** Whether an entry shows that it has ended. */
  get hasEnded(): boolean {
    const { steps } = this;
    if (this.failure !== undefined || this.outcome === 'connection continued') return true;
    if (steps.has('kill finished') || steps.has('victim ended')) return true;
    return steps.has('client error') || (steps.has('error') && this.hungMs === 0);
  }

  record(kind: EntryKind, entry: LogEntry, ms: number): void {
    if (!this.steps.has(kind)) this.steps.set(kind, ms);
    this.lastMs = Math.max(this.lastMs, ms);
    this.readFields(entry);
    if (kind !== 'throttled') return;
    // One entry may represent several lines.
    const count = entry.number('lines') ?? 1;
    const remaining = entry.number('remaining token count');
    const [run] = this.throttles;
    if (run === undefined) this.throttles.push({ count, first: entry, last: entry, remaining });
    else {
      run.count += count;
      run.last = entry;
      run.remaining = remaining;
    }
  }

  readFields(entry: LogEntry): void {
    const held =
      entry.bytes('mem_max') ?? entry.number('peak', 'consumed', 'sql memory usage', 'mem-used');
    this.peak = Math.max(this.peak, held ?? 0);
    this.quota = entry.number('quota') ?? this.quota;
    const sql = entry.text('sql', 'sql text', 'lastSQL') ?? '';
    if (sql.length > this.sql.length) this.sql = sql;
    this.digest ||= entry.text('sql digest') ?? '';
  }

  /** Adds entries without a connection that belong to this statement. */
  merge(part: LoggedBreach): void {
    for (const [kind, ms] of part.steps) {
      this.steps.set(kind, Math.min(ms, this.steps.get(kind) ?? ms));
    }
    if (part.fromMs < this.fromMs) {
      this.fromMs = part.fromMs;
      this.first = part.first;
    }
    this.lastMs = Math.max(this.lastMs, part.lastMs);
    this.quota ||= part.quota;
    this.peak = Math.max(this.peak, part.peak);
    this.sql ||= part.sql;
    this.error ??= part.error;
    this.throttles.push(...part.throttles);
    this.hasInferredEntries = this.connection !== '';
  }

  /** Whether an entry of the same connection is about a later statement. */
  precedes(entry: LogEntry, ms: number): boolean {
    const lastSeenMs = Math.max(this.lastMs, this.runningMs);
    const start = startOf(entry, ms);
    if (start !== undefined) return start > lastSeenMs;
    // The message rounds down to seconds.
    const selectedMs = ms - survivedMsIn(entry) - 1000;
    if (survivedMsIn(entry) > 0 && selectedMs <= lastSeenMs) return false;
    if (this.error !== undefined && ms - lastSeenMs > SILENCE_MS) return true;
    return this.hasOtherSql(entry.text('sql', 'sql text') ?? '');
  }

  /** An unknown or truncated text is not another one. */
  hasOtherSql(sql: string): boolean {
    const ours = withoutSpaces(this.sql);
    const theirs = withoutSpaces(sql);
    const length = Math.min(ours.length, theirs.length, SHORT_SQL_CHARS);
    return ours.slice(0, length) !== theirs.slice(0, length);
  }

  /**
   * Whether a throttle entry is of another statement. The tokens of one reader only decrease, and
   * the next reader of a statement is throttled only after this one has delegated.
   */
  isOtherReader(remaining: number | undefined): boolean {
    const before = this.throttles[0]?.remaining ?? Number.POSITIVE_INFINITY;
    return remaining !== undefined && remaining > before && !this.steps.has('delegated');
  }
}

/** The start of the statement of an entry, if the entry has its running time. */
export function startOf(entry: LogEntry, ms: number): number | undefined {
  const seconds = entry.number('cost_time');
  return seconds === undefined ? undefined : ms - seconds * 1000;
}

/** The time since the selection, in "failed to kill the top-consumer in 65s"; otherwise 0. */
export function survivedMsIn({ message }: LogEntry): number {
  return Number(/consumer\s*in\s*(\d+)s/.exec(message)?.[1] ?? 0) * 1000;
}

/** The lowest value of `tidb_expensive_query_time_threshold`. */
const MIN_EXPENSIVE_SECONDS = 10;
/** The threshold is in whole seconds and is checked every 100 ms, so such entries are punctual. */
const MAX_DELAY_SECONDS = 0.25;

/**
 * Whether `expensive_query` reports a quota breach. Until v6.3 the message is the same as for a
 * long-running statement, and only the running time distinguishes them.
 */
export function reportsBreach(entry: LogEntry): boolean {
  const seconds = entry.number('cost_time') ?? Number.NaN;
  const held = entry.bytes('mem_max') ?? 0;
  // Since v7.0 the connection is in `conn`.
  if (held === 0 || entry.text('conn') !== undefined) return false;
  if (seconds < MIN_EXPENSIVE_SECONDS) return true;
  return seconds % 1 > MAX_DELAY_SECONDS && held >= LARGE_STATEMENT_BYTES;
}
