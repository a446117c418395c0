import type { Entry } from './entry.ts';
import type { ConfState } from './membership.ts';

/** Kind of a message; {@link RaftMessage} names the senders. */
export type MessageKind =
  | 'append'
  | 'append-response'
  | 'heartbeat'
  | 'heartbeat-response'
  | 'pre-vote'
  | 'pre-vote-response'
  | 'vote'
  | 'vote-response'
  | 'snapshot'
  | 'transfer-leader'
  | 'timeout-now'
  | 'read-index'
  | 'read-index-response';

/** The log position that a snapshot replaces, and the membership there. */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly conf: ConfState;
}

/** A state that replaces the log up to and including `meta.index`. */
export interface Snapshot {
  readonly meta: SnapshotMeta;
  /** Opaque to Raft; passed by reference. */
  readonly data: unknown;
  /** Size on the wire. */
  readonly bytes: number;
}

/**
 * A message between two peers of a group. All kinds have the same fields, which keeps the code
 * monomorphic; an unused field is 0, empty or undefined. Immutable, because it may be delivered
 * twice.
 *
 * | kind | index | logTerm | commit | context |
 * |---|---|---|---|---|
 * | append | last entry before `entries` | its term | the leader's | – |
 * | append-response | last entry known to agree | – | the sender's | – |
 * | … with `reject` | the `index` refused | term at `hint` | the sender's | – |
 * | heartbeat | – | – | the leader's, up to what the receiver holds | round of reads |
 * | heartbeat-response | – | – | the sender's | that round |
 * | pre-vote, vote | last entry of the log | its term | the sender's | – |
 * | pre-vote-response, vote-response | – | – | with `reject` the sender's | – |
 * | snapshot | – | – | – | – |
 * | transfer-leader (follower to leader) | – | – | – | the peer to lead |
 * | timeout-now (leader to successor) | – | – | – | – |
 * | read-index (follower to leader) | – | – | – | the reader's |
 * | read-index-response | the index to wait for | – | – | the reader's |
 */
export interface RaftMessage<P> {
  readonly kind: MessageKind;
  /** Peer ids. */
  readonly from: number;
  readonly to: number;
  /** Term of the sender; in a pre-vote and its grant, the term of the proposed election. */
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly commit: number;
  readonly entries: readonly Entry<P>[];
  /** Size of the entries or the snapshot. */
  readonly bytes: number;
  /** The request was rejected. */
  readonly reject: boolean;
  /**
   * In a rejected append: the highest index that may still match. In a vote request or its
   * rejection: the term of the entry at `commit`.
   */
  readonly hint: number;
  readonly context: number;
  /**
   * `transfer`: a vote request during a leader transfer. `hibernate`: a heartbeat that starts a
   * hibernation, numbered by `context`. `wake`: an unsolicited heartbeat response that ends it.
   */
  readonly mark: 'none' | 'transfer' | 'hibernate' | 'wake';
  readonly snapshot: Snapshot | undefined;
}

const NO_ENTRIES: readonly never[] = [];

/** A message under construction. */
export type Draft<P> = { -readonly [K in keyof RaftMessage<P>]: RaftMessage<P>[K] };

/** A message with only its kind, addresses and term set. All messages are created here. */
export function draft<P>(kind: MessageKind, from: number, to: number, term: number): Draft<P> {
  return {
    kind,
    from,
    to,
    term,
    index: 0,
    logTerm: 0,
    commit: 0,
    entries: NO_ENTRIES,
    bytes: 0,
    reject: false,
    hint: 0,
    context: 0,
    mark: 'none',
    snapshot: undefined,
  };
}
