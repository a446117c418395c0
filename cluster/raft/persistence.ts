/**
 * Tracks which part of a log is on disk while writes are asynchronous. A Ready hands out entries;
 * the driver writes them, and reports when that Ready is on disk. Meanwhile the log may have been
 * truncated and rewritten:
 *
 * ```
 *   Ready 1: entry 5 of term 2    being written
 *   the entry is replaced by one of term 3, Ready 2 hands that out
 *   Ready 1 is on disk            does not count for index 5: the entry there will be overwritten
 * ```
 *
 * So every truncation lowers the index that pending Readys can confirm. Writes complete in order: a
 * Ready is on disk only if all earlier ones are.
 */
export class Persistence {
  /** Last index handed out for writing. */
  handed: number;
  /** Last index known to be on disk and still in the log. */
  persisted: number;
  private readonly pending: { readonly number: number; last: number; readonly term: number }[] = [];

  constructor(lastIndex: number) {
    this.handed = lastIndex;
    this.persisted = lastIndex;
  }

  /** Whether something handed out is not known to be on disk. */
  get isBehind(): boolean {
    return this.pending.length > 0;
  }

  /** Ready `number` hands out the log up to `last`, and the hard state of `term`. */
  hand(number: number, last: number, term: number): void {
    this.handed = last;
    this.pending.push({ number, last, term });
  }

  /** Entries from `index` on are no longer in the log. */
  truncatedFrom(index: number): void {
    const last = index - 1;
    if (this.handed > last) this.handed = last;
    if (this.persisted > last) this.persisted = last;
    for (const write of this.pending) if (write.last > last) write.last = last;
  }

  /** A snapshot up to `index` replaces the log; it matches the log up to `agreed`. */
  replacedBy(index: number, agreed: number): void {
    this.truncatedFrom(agreed + 1);
    this.handed = index;
  }

  /**
   * Ready `number` is on disk. Returns the term that it persisted, or 0 if it was already reported.
   */
  done(number: number): number {
    let term = 0;
    for (let write = this.pending[0]; write && write.number <= number; write = this.pending[0]) {
      this.pending.shift();
      term = write.term;
      if (write.last > this.persisted) this.persisted = write.last;
    }
    return term;
  }
}
