/**
 * # Raft: one log on several disks
 *
 * A group of peers agrees on a log of commands. A committed entry is on the disks of a majority,
 * never changes, and is applied by every peer in the same order. TiKV runs one group per region,
 * and PD one for its members.
 *
 * ## A driven state machine
 *
 * The class `Raft` never waits, sends a message, writes to disk or reads a clock. Its *driver*,
 * which is a TiKV store or a PD member, does all of that. The driver reports what has happened
 * (`step` for a message, `tick`, `propose`, `persisted`), and `Raft` updates its state at once. The
 * method `ready` then returns the resulting work as a *Ready*:
 *
 * ```
 *            tick, step, propose                      messages ──▶ network
 *   driver ───────────────────────▶  Raft  ──▶ Ready  entries, hard state ──▶ disk ──▶ persisted
 *            persisted, appliedTo                     committed ──▶ state machine ──▶ appliedTo
 * ```
 *
 * `Raft` does not wait for the disk: the driver may take the next Ready while it is still writing
 * the previous one. A Ready has two lists of messages. The first list holds the messages whose
 * content must survive a crash (append responses, votes and vote requests), and the driver sends
 * them only after that Ready is on disk. The driver sends all other messages at once, including a
 * leader's appends. So the leader's disk and the followers' disks work in parallel. The leader
 * counts its own copy of an entry towards the majority like any other copy: only once it is
 * persisted (`persistence.ts`).
 *
 * ## Lifecycle of a proposal
 *
 * 1. `propose` appends an entry to the leader's log (`replication.ts`).
 * 2. `ready` sends each follower the entries that it lacks. All entries since the previous Ready go
 *    into one append message, and the leader does not wait for the responses to earlier appends
 *    (`progress.ts`).
 * 3. A follower checks that its log matches the leader's at the previous entry, truncates
 *    conflicting entries, appends and persists the new ones, and responds (`follower.ts`). If the
 *    logs do not match, the follower returns a hint that lets the leader skip a whole conflicting
 *    term in one attempt.
 * 4. When a majority has persisted an entry (`quorum.ts`) of the leader's own term, that entry is
 *    committed, together with all earlier entries.
 * 5. The followers learn the new commit index from the leader's next message.
 *
 * ## Lifecycle of a leader
 *
 * A follower that hears nothing for an election timeout starts a pre-vote, then campaigns in a new
 * term (`election.ts`). A peer grants one vote per term, and only to a log at least as up to date
 * as its own, so each leader has all committed entries. A new leader appends an empty entry. Until
 * that entry is committed, the leader does not know the true commit index, and so serves no reads.
 *
 * For one election timeout after a follower has heard from its leader, the follower rejects every
 * vote request, whatever its term. So a leader that a majority has just acknowledged cannot be
 * replaced within that timeout, and may serve reads locally for a slightly shorter time. The driver
 * implements this leader lease, because a lease needs a clock. A leader without a lease calls
 * `readIndex`, which confirms its leadership with a majority, in one round for all pending reads
 * (`reads.ts`). A leader that hears from no majority for an election timeout steps down
 * (check-quorum).
 *
 * ## Membership
 *
 * Adding or removing one voter is safe in one step, because any majority of the old voters shares a
 * peer with any majority of the new voters. To change several voters, the group passes through a
 * joint configuration, in which every decision needs a majority of both the old and the new voters
 * (`membership.ts`). A membership change takes effect when its entry is applied, and only one
 * change is in progress at a time (`conf-change.ts`). Learners receive the log but do not vote. No
 * log entry names the initial members of a group, so a new peer, which starts empty, must learn
 * them from a snapshot. To force that snapshot, the log of a group that has members never starts at
 * index 0.
 *
 * ## Hibernation
 *
 * Most regions are idle, so their ticks and heartbeats would be wasted. When all followers have
 * caught up, the leader sends a hibernate message, and the peers stop ticking (`hibernation.ts`).
 *
 * ## Duties of a driver
 *
 * - The driver writes the Readys in order, and calls `persisted` only after they are synced.
 * - The driver also persists the vote of an uninitialized peer, because that peer may get a second
 *   vote request in the same term.
 * - The driver provides a snapshot for each peer in `snapshotsWanted`, and reports whether that
 *   snapshot has arrived (`reportSnapshot`).
 * - The driver never reuses a peer id. A removed peer that returned empty under its old id would
 *   have forgotten the entries that it had acknowledged.
 * - If leaders hold leases, the driver sets `voteRefusalTicks` after a restart, so that the peer
 *   does not vote while a lease that it has supported may still be valid.
 * - The driver retries a read or a proposal that gets no result, because a leader change may drop
 *   either.
 *
 * ## Left out
 *
 * Lease reads (thesis §6.4.1) are left to the driver. Witnesses, flexible quorums, election
 * priorities, raft-rs's commit groups and snapshots requested by followers (`request_snapshot`) are
 * not implemented. A follower does not forward proposals to its leader, because TiKV rejects such
 * requests with `NotLeader`.
 *
 * Sources: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (sections
 * and figures are quoted as §5.4.2, figure 8); Ongaro's thesis; the design of etcd's raft and of
 * raft-rs, whose names are used.
 */
export { RAFT_BUGS, type RaftBug } from './bugs.ts';
export {
  DEFAULT_RAFT_CONFIG,
  EMPTY_RESTORED,
  founded,
  type RaftConfig,
  type Restored,
} from './config.ts';
export { type Entry, type HardState, withinLog } from './entry.ts';
export { RaftInvariantError, RaftLog } from './log.ts';
export { type ConfChange, type ConfState, confOf, isJoint, type PeerChange } from './membership.ts';
export type { MessageKind, RaftMessage, Snapshot } from './message.ts';
export { Raft } from './raft.ts';
export type { Ready } from './ready.ts';
