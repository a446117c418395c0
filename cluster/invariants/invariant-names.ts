/** Each rule, as reports show it. */
export const INVARIANTS = {
  raft: 'a peer keeps what was committed, and meets one leader in a term',
  'raft.one-leader': 'a region has at most one leader in a term',
  'raft.same-log': 'all peers of a region apply the same entry at the same index',
  'raft.lease':
    'a leader serves reads only while a majority surely follows it, and not while it hands over',
  'raft.fresh-read': 'a read returns all writes that a leader had applied before the read began',
  'raft.durable': 'a peer votes, acknowledges and applies only what it has on disk',
  'raft.quorum': 'a leader commits what a majority has on disk, up to an entry of its own term',
  'raft.vote':
    'a peer votes once a term, for a log as complete as its own, and not while it hears a leader',
  'raft.term': 'a peer enters a later term only when somebody stands for election in it',
  'raft.append': 'a peer takes over entries only behind one that it shares with the leader',
  'raft.sleep': 'a peer that was woken falls asleep again only with its leader',
  'raft.members': 'voters are exchanged in a joint phase, and one change is over before the next',
  'region.disjoint': 'two regions of the same version have no key in common',
  'region.epoch': 'of two epochs of a region, one is later in both parts',
  'region.members': 'a region has at most one peer on a store',
  'region.merge': 'a region is merged only where all of its entries have been applied',
  'region.stale-write':
    'a write is applied only while its region is as it was when the write was proposed',
  'tso.increasing': 'PD issues each timestamp larger than all before it',
  'tso.saved': 'PD issues timestamps only within a window that it has saved for itself',
  'pd.lease': "PD's leader issues timestamps within its lease: 3 s from when it asked for it",
  'pd.one-leader': 'at most one member of PD holds the leader lease',
  'pd.operators':
    'an operator of PD fits its region, is counted for what it does, and ends with its other half',
  'txn.atomic': 'a transaction commits everywhere at one timestamp, or nowhere',
  'txn.order': 'a transaction commits after it began',
  'txn.lock':
    'a lock is exclusive, outlives a handover, leaves a record, and never returns after a rollback',
  'txn.snapshot': 'a row that was read at a timestamp does not change below that timestamp',
  'txn.max-ts': 'a calculated commit timestamp is newer than all reads, and not ahead of PD',
  'txn.garbage': 'garbage is collected after the locks that may depend on it have been looked for',
  'txn.decision': 'a transaction locks, commits and ends only as far as its locks allow',
  'memory.baseline': 'a statement that has ended holds no memory and no temporary file',
} as const;

export type InvariantName = keyof typeof INVARIANTS;

/** Ends the run: a rule was broken. */
export type Fail = (invariant: InvariantName, message: string) => never;

/** Something was seen that must never be seen. */
export class InvariantViolation extends Error {
  constructor(
    readonly invariant: InvariantName,
    /** Virtual time, µs. */
    readonly atUs: number,
    message: string,
  ) {
    super(message);
    this.name = 'InvariantViolation';
  }
}
