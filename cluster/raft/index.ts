/**
 * # Raft: one log on several disks
 *
 * A group of peers agrees on a log of commands. A committed entry is on the disks of a majority,
 * never changes, and is applied by every peer in the same order. TiKV runs one group per region,
 * and PD one for its members.
 *
 * ## A driven state machine
 *
 * `Raft` never waits, sends, writes or reads a clock. Its driver reports what happened (`step` for
 * a message, `tick`, `propose`, `persisted`), it updates its state at once, and `ready` returns the
 * resulting work:
 *
 * ```
 *            tick, step, propose                      messages ──▶ network
 *   driver ───────────────────────▶  Raft  ──▶ Ready  entries, hard state ──▶ disk ──▶ persisted
 *            persisted, appliedTo                     committed ──▶ state machine ──▶ appliedTo
 * ```
 *
 * The state machine does not wait for the disk: the next Ready may be taken while the last one is
 * still being written. Messages come in two lists. Those that promise something that must survive a
 * crash (an append response, a vote, a vote request) wait until their Ready is on disk. All others
 * are sent at once, including a leader's appends. So the leader's disk and the followers' disks
 * work in parallel, and the leader counts its own copy like any other, once it is persisted
 * (`persistence.ts`).
 *
 * ## Lifecycle of a proposal
 *
 * 1. `propose` appends an entry to the leader's log (`replication.ts`).
 * 2. `ready` sends each follower the entries it lacks, all since the last Ready in one append,
 *    without waiting for responses (`progress.ts`).
 * 3. A follower checks the previous entry, truncates conflicts, appends, persists and responds
 *    (`follower.ts`). On a mismatch it returns a hint, and the leader skips a whole conflicting
 *    term in one attempt.
 * 4. When a majority has it (`quorum.ts`), and it is of the leader's own term, it is committed,
 *    together with all earlier entries.
 * 5. Followers learn that from the next message.
 *
 * ## Lifecycle of a leader
 *
 * A follower that hears nothing for an election timeout starts a pre-vote, then campaigns in a new
 * term (`election.ts`). A peer grants one vote per term, and only to a log at least as up to date
 * as its own, so each leader has all committed entries. A new leader appends an empty entry. Until
 * that is committed, it does not know its commit index and serves no reads.
 *
 * Followers that have heard from their leader reject votes for an election timeout, in any term. So
 * a leader that a majority has just acknowledged may serve local reads for less than that timeout.
 * This lease is implemented by the driver, because it needs a clock. Without a lease, `readIndex`
 * confirms leadership with a majority, once for all pending reads (`reads.ts`). A leader that hears
 * from no majority for an election timeout steps down (check-quorum).
 *
 * ## Membership
 *
 * Adding or removing one voter is a simple change: any two majorities before and after have a peer
 * in common. To change several, the group passes through a joint configuration, in which every
 * decision needs a majority of both the old and the new voters (`membership.ts`). Changes take
 * effect when they are applied, one at a time (`conf-change.ts`). Learners receive the log but do
 * not vote. A new peer starts empty and needs a snapshot, because no entry names the founding
 * members; so a log with members never starts at index 0.
 *
 * ## Hibernation
 *
 * Most regions are idle. When all followers have caught up, the leader sends a hibernate message,
 * and the peers stop ticking (`hibernation.ts`).
 *
 * ## Duties of a driver
 *
 * - It writes Readys in their order, and calls `persisted` only after they are synced.
 * - It also persists the votes of an uninitialized peer, which may get another vote request.
 * - It reports the outcome of each snapshot (`reportSnapshot`), and serves `snapshotsWanted`.
 * - It never reuses a peer id. A removed peer that returns empty under its old id has forgotten
 *   what it acknowledged.
 * - After a restart it sets `voteRefusalTicks`, if leaders hold leases.
 * - It retries a read or a proposal that gets no result: both may be lost in a leader change.
 *
 * ## Left out
 *
 * Lease reads (thesis §6.4.1; the driver implements them) · witnesses, flexible quorums, election
 * priorities · raft-rs's commit groups · snapshots requested by followers (`request_snapshot`) ·
 * proposals forwarded by followers, which TiKV rejects with `NotLeader`.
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
