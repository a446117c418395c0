import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { LoggedBreach } from './breach.ts';
import type { EntryKind } from './entry-kind.ts';
import type { LimitError } from './limit-error.ts';

/** Entries further apart than this belong to different statements, unless a start time is known. */
export const PAUSE_MS = 60_000;
/** The throttle entries of one statement arrive in bursts. */
const BURST_MS = 1000;
/** Entries wait this long for a statement to claim them. */
const CLAIM_MS = 600_000;
/** Timestamps are truncated to milliseconds. */
const ROUNDING_MS = 2;
/** A session's tracker also counts memory outside the statement, such as the write buffer. */
const PEAK_TOLERANCE = 1.25;
/** A claim examines at most this many of the latest groups. */
const MAX_CANDIDATES = 1000;

interface Group {
  readonly part: LoggedBreach;
  /** The last statement that claimed entries before this group started. */
  readonly previous: LoggedBreach | undefined;
  /** Whether it is known not to continue the group before it. */
  readonly isOther: boolean;
}

/**
 * Throttle and spill entries, and the errors of some workers, name no connection. They wait here
 * until a statement claims them: one that was running at the time, and whose quota and peak memory
 * agree with theirs.
 */
export class UnattributedEntries {
  private groups: Group[] = [];
  private lastClaimant: LoggedBreach | undefined;

  constructor(
    private readonly isOpen: (breach: LoggedBreach) => boolean,
    private readonly report: (breach: LoggedBreach) => void,
  ) {}

  add(kind: EntryKind, entry: LogEntry, ms: number, error?: LimitError): void {
    let part = this.groups.at(-1)?.part;
    const isThrottle = kind === 'throttled' || kind === 'delegated';
    const isOther = part?.isOtherReader(entry.number('remaining token count')) === true;
    const quota = entry.number('quota') ?? part?.quota;
    const isBurst = part?.steps.has('throttled') === true && ms - part.lastMs <= BURST_MS;
    if (part === undefined || !isThrottle || !isBurst || isOther || quota !== part.quota) {
      this.release(ms - CLAIM_MS);
      part = new LoggedBreach('', entry, ms);
      part.error = error;
      this.groups.push({ part, previous: this.lastClaimant, isOther });
    }
    part.record(kind, entry, ms);
  }

  hasSpillSince(ms: number): boolean {
    const part = this.groups.at(-1)?.part;
    if (part === undefined || part.lastMs < ms) return false;
    return part.steps.has('rows spilled') || part.steps.has('groups spilled');
  }

  /** Gives a statement the entries since its start or, if that is unknown, the most recent ones. */
  claim(breach: LoggedBreach, ms: number): void {
    const { groups } = this;
    const { startMs } = breach;
    // Later spills are not those of a statement that was cancelled.
    const untilMs = (breach.stopMs ?? ms) + BURST_MS;
    const peak = breach.progress?.bytes('mem_max') ?? Number.POSITIVE_INFINITY;
    const peakMs = breach.progress?.ms ?? ms;
    let fromMs = startMs === undefined ? ms - PAUSE_MS : startMs - ROUNDING_MS;
    this.lastClaimant = breach;
    const oldest = Math.max(0, groups.length - MAX_CANDIDATES);
    for (let at = groups.length - 1; at >= oldest; at--) {
      const { part, isOther } = groups[at] as Group;
      if (part.lastMs < fromMs) break;
      const isTooLarge = part.lastMs <= peakMs && part.peak > peak * PEAK_TOLERANCE;
      if (part.fromMs > untilMs || isTooLarge || !isCompatible(breach, part)) continue;
      groups.splice(at, 1);
      breach.merge(part);
      if (startMs !== undefined) continue;
      if (isOther) break;
      fromMs = part.fromMs - PAUSE_MS;
    }
  }

  /** Reports the entries before a time that no statement has claimed. */
  release(untilMs: number): void {
    let current: LoggedBreach | undefined;
    while ((this.groups[0]?.part.lastMs ?? Number.POSITIVE_INFINITY) < untilMs) {
      const { part, previous, isOther } = this.groups.shift() as Group;
      const isRunning = previous !== undefined && this.isOpen(previous);
      const owner = [isRunning ? previous : undefined, current].find(
        (each) => each !== undefined && continues(each, part),
      );
      if (!isOther && owner !== undefined) {
        owner.merge(part);
        continue;
      }
      if (current !== undefined) this.report(current);
      current = part;
    }
    if (current !== undefined) this.report(current);
  }
}

function isCompatible(breach: LoggedBreach, part: LoggedBreach): boolean {
  if (breach.quota > 0 && part.quota > 0 && breach.quota !== part.quota) return false;
  // The statement for which an internal session works fails with the error of that session.
  if (part.error?.isInternal && !breach.error?.isInternal) return false;
  // TiFlash and ANALYZE have limits of their own, which cause no throttling or spilling in TiDB.
  const [ours, theirs] = [breach, part].map(({ error }) => error?.limit);
  const isSeparate = [ours, theirs].some((limit) =>
    ['tiflash', 'analyze', 'transaction', 'entry'].includes(limit ?? ''),
  );
  if ((isSeparate || (ours && theirs)) && ours !== theirs) return false;
  return !breach.hasOtherSql(part.sql);
}

function continues(breach: LoggedBreach, part: LoggedBreach): boolean {
  const { stopMs } = breach;
  const isLate =
    stopMs === undefined
      ? part.fromMs - breach.lastMs >= PAUSE_MS
      : part.fromMs > stopMs + BURST_MS;
  return !isLate && isCompatible(breach, part);
}
