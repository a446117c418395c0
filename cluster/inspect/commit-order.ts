/** Commits are checked in batches of this size; the cluster remembers more outcomes than that. */
const KEPT = 32_768;
/** A transaction without writes never gets a commit_ts, so only the latest wait for theirs. */
const MAX_UNDECIDED = 4096;

/** A commit at a timestamp that had already been issued when the commit was requested. */
export interface Misorder {
  readonly startTs: number;
  readonly askedUs: number;
  readonly commitTs: number;
  /** PD's newest timestamp at that time. */
  readonly issuedTs: number;
}

/**
 * Compares commits with real time: the commit_ts of a transaction must be above every timestamp
 * issued before its client requested the commit. Otherwise a reader could see it without seeing a
 * transaction that was acknowledged earlier, even if they share no key.
 */
export class CommitOrder {
  private pending: Omit<Misorder, 'commitTs'>[] = [];
  private found: Misorder | undefined = undefined;
  /** Commits whose timestamp was known when they were checked. */
  compared = 0;
  /** Start timestamps of transactions whose outcome no client can know. */
  readonly unanswered = new Set<number>();

  /** @param newestTs the newest timestamp that PD has issued */
  constructor(
    readonly newestTs: () => number,
    private readonly commitTsOf: (startTs: number) => number | undefined,
  ) {}

  /** A commit was acknowledged to its client. */
  add(startTs: number, askedUs: number, issuedTs: number): void {
    this.pending.push({ startTs, askedUs, issuedTs });
    if (this.pending.length >= KEPT) this.conclude();
  }

  /** A client requested a commit and got no response. */
  lost(startTs: number | undefined): void {
    if (startTs !== undefined) this.unanswered.add(startTs);
  }

  /** The first commit that is out of order, if there is one. */
  conclude(): Misorder | undefined {
    // An async commit is acknowledged before a store records its commit_ts.
    const undecided: typeof this.pending = [];
    for (const commit of this.pending) {
      const commitTs = this.commitTsOf(commit.startTs);
      if (commitTs === undefined) {
        undecided.push(commit);
        continue;
      }
      this.compared++;
      if (commitTs <= commit.issuedTs) this.found ??= { ...commit, commitTs };
    }
    this.pending = undecided.slice(-MAX_UNDECIDED);
    return this.found;
  }
}
