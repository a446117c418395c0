import type { ConfChange } from './membership.ts';

/** One entry of the log; never changed once made, hence shared between logs and messages. */
export interface Entry<P> {
  /** Term of the leader that made it. */
  readonly term: number;
  /** Place in the log, from 1. */
  readonly index: number;
  /** The driver's command. Absent in entries that a leader proposes of its own accord. */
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
   * The commit index when last written. It may be older than the truth: a commit index alone is
   * never worth a sync.
   */
  readonly commit: number;
}

/** All entries are made here, so that they share one shape. */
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
 * A hard state that is written without a sync, because only its commit index is new: cut to the
 * durable log, which ends at `lastIndex`. Entries behind it may still be on their way to the disk,
 * and a power failure loses writes from the end, this one included.
 */
export function withinLog({ term, vote, commit }: HardState, lastIndex: number): HardState {
  return { term, vote, commit: Math.min(commit, lastIndex) };
}
