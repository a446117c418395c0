/** Commits that are kept until their order is judged; the cluster remembers the fates of more. */
const KEPT = 32_768;

/** A commit at a timestamp that somebody may have read at before it was asked for. */
export interface Misorder {
  readonly startTs: number;
  readonly askedUs: number;
  readonly commitTs: number;
  /** The newest timestamp of PD by then. */
  readonly issuedTs: number;
}

/**
 * Compares commits with real time: a transaction commits later than every timestamp that was issued
 * before its client asked for the commit. Else a reader could see it without another that had been
 * answered before, though no key may be in both.
 */
export class CommitOrder {
  private asked: Omit<Misorder, 'commitTs'>[] = [];
  private found: Misorder | undefined = undefined;
  /** Commits whose timestamp was known when they were checked. */
  compared = 0;
  /** Start timestamps of transactions whose outcome no client can know. */
  readonly unanswered = new Set<number>();

  /** @param newestTs of all timestamps that PD has issued */
  constructor(
    readonly newestTs: () => number,
    private readonly commitTsOf: (startTs: number) => number | undefined,
  ) {}

  /** A client was told that its transaction is committed. */
  add(startTs: number, askedUs: number, issuedTs: number): void {
    this.asked.push({ startTs, askedUs, issuedTs });
    if (this.asked.length >= KEPT) this.conclude();
  }

  /** A client asked for a commit and got no answer. */
  lost(startTs: number | undefined): void {
    if (startTs !== undefined) this.unanswered.add(startTs);
  }

  /** The first commit in the wrong place, if there is one. */
  conclude(): Misorder | undefined {
    for (const commit of this.asked) {
      const commitTs = this.commitTsOf(commit.startTs);
      if (commitTs === undefined) continue;
      this.compared++;
      if (commitTs <= commit.issuedTs) this.found ??= { ...commit, commitTs };
    }
    this.asked = [];
    return this.found;
  }
}
