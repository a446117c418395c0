import type { MemoryLevel, StatementEvent } from '../../cluster/tidb/index.ts';
import type { LogLine } from './run-report.ts';

/** A report of a longer run has a sample of this many verifications. */
export const VERIFICATIONS_DRAWN = 500;

export interface MemoryReport {
  /** The quota of most statements, in bytes. */
  readonly quota: number;
  /** Length of the intervals of `levels`, µs. */
  readonly levelUs: number;
  /** Peak memory of each node's sessions per interval; intervals without growth are omitted. */
  readonly levels: readonly Readonly<MemoryLevel>[];
  /** Quota actions, sampled if there are too many. */
  readonly actions: readonly QuotaAction[];
  readonly actionsMeasured: number;
  /** The statement that the headline is about, or else the one that used most of its quota. */
  readonly worst?: WorstStatement;
}

/**
 * A quota action (`rate-limit`, `spill`, `cancel`, …) and the bytes tracked at that time.
 * A `cancel` that ended in a session panic is called `panic`.
 */
export interface QuotaAction {
  readonly atUs: number;
  readonly node: string;
  readonly action: string;
  readonly consumed: number;
  /** The limit that triggered it; absent for a server kill. */
  readonly quota?: number;
}

/** A statement, its quota actions, and its memory trackers at the peak. */
export interface WorstStatement
  extends Pick<
    StatementEvent,
    'node' | 'connection' | 'sql' | 'beganUs' | 'endedUs' | 'maxConsumed' | 'maxDisk' | 'quota'
  > {
  readonly errorCode?: number;
  readonly errorText?: string;
  /** Whether it is the one that the headline is about. */
  readonly isCulprit: boolean;
  /** Otherwise, of which statements it has used the largest share of its quota. */
  readonly isHighestAmong?: 'statements' | 'verifications';
  /** Its results with and without a quota; only if they were compared. */
  readonly answers?: readonly [limited: string, unlimited: string];
  /** Whether it leaked memory: it has ended, but bytes are still tracked. */
  readonly isLeft: boolean;
  readonly actions: readonly StatementQuotaAction[];
  readonly peak?: TrackedBytes;
  /** The log of its node, from the first action to the end of the statement. */
  readonly logs: readonly LogLine[];
}

export interface StatementQuotaAction extends Omit<QuotaAction, 'node'> {
  /** Tokens that the table reader had before this action destroyed one. */
  readonly tokensLeft?: number;
}

/** Memory of a tracker, including its children, at one point in time. */
export interface TrackedBytes {
  readonly name: string;
  readonly consumed: number;
  /** The largest first. */
  readonly children: readonly TrackedBytes[];
}
