import type { ConfChange } from './membership.ts';

/** One log entry. Immutable, so logs and messages share it. */
export interface Entry<P> {
  /** Term of the leader that made it. */
  readonly term: number;
  /** Position in the log, from 1. */
  readonly index: number;
  /** The driver's command. Absent in entries that a leader proposes itself. */
  readonly payload: P | undefined;
  readonly kind: 'normal' | 'conf-change';
  /** A change of the membership; the payload is then the driver's own data about it. */
  readonly change: ConfChange | undefined;
  /** Size on the wire and on disk, as the proposer said. */
  readonly bytes: number;
}

/** State that a peer must find on its disk after a crash (figure 2, "persistent state"). */
export interface HardState {
  readonly term: number;
  /** The peer that it voted for in that term; 0 is none. */
  readonly vote: number;
  /**
   * The commit index when last written. It may be stale, because a commit index alone is never
   * synced.
   */
  readonly commit: number;
}

/** All entries are created here, so that they share one hidden class. */
export function newEntry<P>(
  term: number,
  index: number,
  payload: P | undefined,
  bytes: number,
  change?: ConfChange,
): Entry<P> {
  return { term, index, kind: change ? 'conf-change' : 'normal', payload, change, bytes };
}

/**
 * For a hard state that is written without a sync because only its commit index changed: clamps it
 * to the durable log, which ends at `lastIndex`. Later entries may still be unsynced, and a power
 * cut can lose them.
 */
export function withinLog({ term, vote, commit }: HardState, lastIndex: number): HardState {
  return { term, vote, commit: Math.min(commit, lastIndex) };
}
