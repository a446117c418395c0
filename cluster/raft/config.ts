import type { RaftBugs } from './bugs.ts';
import type { Entry, HardState } from './entry.ts';
import { type ConfState, NO_MEMBERS } from './membership.ts';

/** How one peer of a group behaves. Times are in ticks; the driver says how long a tick is. */
export interface RaftConfig {
  /** Peer id; never 0, and never reused after the peer is removed. */
  readonly id: number;
  /** The peer's name in error messages. */
  readonly name: string;
  /**
   * Election timeout; each attempt picks a random value from `[n, 2n)`. It is also the lease that a
   * follower grants its leader, and the interval of a leader's quorum check.
   */
  readonly electionTicks: number;
  /** Pause between heartbeats. */
  readonly heartbeatTicks: number;
  /** Maximum appends in flight to one peer. */
  readonly maxInflight: number;
  /** Maximum size of the entries in one append; a larger entry is sent alone. */
  readonly maxBytesPerMessage: number;
  /** A uniform integer in `[0, bound)`. */
  readonly random: (bound: number) => number;
  /** Check whether an election could be won before starting one (thesis §9.6). */
  readonly preVote: boolean;
  /**
   * A leader without a quorum steps down, and peers that have a live leader reject votes (§6.2).
   */
  readonly checkQuorum: boolean;
  /**
   * Send a new commit index to followers at once. Otherwise it goes with the next append or
   * heartbeat, which saves half of all messages (TiKV `skip_bcast_commit`). Membership changes and
   * urgent commands are always broadcast at once.
   */
  readonly broadcastCommit: boolean;
  /**
   * Ticks after the start during which votes are rejected. Before it crashed, a peer may have
   * granted a leader a lease for an election timeout, and it does not remember that. 0 for a new
   * peer.
   */
  readonly voteRefusalTicks: number;
  /** Whether the next append carries a single entry; for a fault point. */
  readonly isTinyAppend?: () => boolean;
  /** Seeded defects. */
  readonly bugs?: RaftBugs;
}

/** TiKV's values, with a tick of one second; the driver provides `id`, `name` and `random`. */
export const DEFAULT_RAFT_CONFIG: Omit<RaftConfig, 'id' | 'name' | 'random'> = {
  electionTicks: 10,
  heartbeatTicks: 2,
  maxInflight: 256,
  maxBytesPerMessage: 1 << 20,
  preVote: true,
  checkQuorum: true,
  broadcastCommit: false,
  voteRefusalTicks: 0,
};

/** State of a peer when it starts: restored from its disk, or initial. */
export interface Restored<P> {
  readonly hardState: HardState;
  /** Membership as of `applied`; none for a peer that waits for its first snapshot. */
  readonly conf: ConfState;
  /** A log with members starts after an index of at least 1; see {@link founded}. */
  readonly log: {
    readonly truncatedIndex: number;
    readonly truncatedTerm: number;
    readonly entries: readonly Entry<P>[];
  };
  /** Last entry whose effects are in the state machine. */
  readonly applied: number;
}

/**
 * A peer of a new group with these members. Its log starts after `index`, so that a peer that joins
 * later needs a snapshot: no entry names the founding members. (TiKV starts at index 5 of term 5.)
 */
export function founded(conf: ConfState, index = 1, term = 1): Restored<never> {
  return {
    hardState: { term, vote: 0, commit: index },
    conf,
    log: { truncatedIndex: index, truncatedTerm: term, entries: [] },
    applied: index,
  };
}

/** An uninitialized peer, which waits for a snapshot. */
export const EMPTY_RESTORED: Restored<never> = {
  hardState: { term: 0, vote: 0, commit: 0 },
  conf: NO_MEMBERS,
  log: { truncatedIndex: 0, truncatedTerm: 0, entries: [] },
  applied: 0,
};
