import type { Entry } from './entry.ts';

/**
 * A log whose prefix may have been compacted: entries `truncatedIndex + 1 … lastIndex`. A peer
 * keeps one in memory; its driver may keep another as the copy on disk.
 *
 * ```
 *   ░░░░░░░░│ 6 │ 7 │ 8 │ 9 │
 *           ▲               ▲
 *   truncatedIndex = 5   lastIndex = 9
 * ```
 */
export class RaftLog<P> {
  /** Index and term of the last entry, even if it was compacted. Only the log sets them. */
  lastIndex: number;
  lastTerm: number;
  private kept: Entry<P>[] = [];

  /** Entries must follow one another from `truncatedIndex + 1` on. */
  constructor(
    /** Index of the last compacted entry; 0 if there is none. */
    public truncatedIndex = 0,
    /** Its term, which is still needed to match the next entry. */
    public truncatedTerm = 0,
    entries: readonly Entry<P>[] = [],
  ) {
    this.lastIndex = truncatedIndex;
    this.lastTerm = truncatedTerm;
    for (const entry of entries) this.push(entry);
  }

  /** The entries that have not been compacted. */
  get entries(): readonly Entry<P>[] {
    return this.kept;
  }

  /** The entry at an index; undefined if it was compacted or does not exist yet. */
  at(index: number): Entry<P> | undefined {
    return this.kept[index - this.truncatedIndex - 1];
  }

  /** The term at an index; undefined if the entry was compacted or does not exist yet. */
  term(index: number): number | undefined {
    if (index >= this.lastIndex) return index === this.lastIndex ? this.lastTerm : undefined;
    if (index === this.truncatedIndex) return this.truncatedTerm;
    return this.kept[index - this.truncatedIndex - 1]?.term;
  }

  /** Appends the next entry. Throws on a gap, which the caller must have ruled out. */
  push(entry: Entry<P>): void {
    if (entry.index !== this.lastIndex + 1) {
      throw new RaftInvariantError(`entry ${entry.index} cannot follow entry ${this.lastIndex}`);
    }
    this.kept.push(entry);
    this.lastIndex = entry.index;
    this.lastTerm = entry.term;
  }

  /** Overwrites the log from the first entry's index on. */
  append(entries: readonly Entry<P>[]): void {
    const first = entries[0];
    if (first === undefined) return;
    this.truncateFrom(first.index);
    for (const entry of entries) this.push(entry);
  }

  /** Drops the entry at `index` and all after it. */
  truncateFrom(index: number): void {
    if (index <= this.truncatedIndex) throw new RaftInvariantError(`entry ${index} was compacted`);
    if (index > this.lastIndex) return;
    this.lastTerm = this.term(index - 1) as number;
    this.lastIndex = index - 1;
    this.kept.length = this.lastIndex - this.truncatedIndex;
  }

  /** Drops all entries up to and including `index`, which must be there. */
  compact(index: number): void {
    if (index <= this.truncatedIndex) return;
    const term = this.term(index);
    if (term === undefined)
      throw new RaftInvariantError(`cannot compact to entry ${index}, which is not in the log`);
    this.kept.splice(0, index - this.truncatedIndex);
    this.truncatedIndex = index;
    this.truncatedTerm = term;
  }

  /** Drops all entries; a snapshot replaces the log up to `index`. */
  reset(index: number, term: number): void {
    this.kept = [];
    this.lastIndex = index;
    this.lastTerm = term;
    this.truncatedIndex = index;
    this.truncatedTerm = term;
  }

  /**
   * Entries from `from` to `to` (inclusive), limited to `maxBytes` but at least one. Both ends must
   * be in the log.
   */
  slice(from: number, to: number, maxBytes = Number.POSITIVE_INFINITY): readonly Entry<P>[] {
    const { kept } = this;
    const start = from - this.truncatedIndex - 1;
    if (from === to) return [kept[start] as Entry<P>];
    const end = to - this.truncatedIndex;
    let bytes = 0;
    for (let i = start; i < end; i++) {
      bytes += (kept[i] as Entry<P>).bytes;
      if (bytes > maxBytes && i > start) return kept.slice(start, i);
    }
    return kept.slice(start, end);
  }

  /** Whether the entry at `index` is there and of that term (the matching property, §5.3). */
  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }

  /** Whether a log with this last index and term is at least as up to date as this one (§5.4.1). */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /**
   * The last index up to `index` whose term is at most `term`. Every later entry conflicts with a
   * log that has `term` at `index`. This lets an append skip a whole conflicting term in one round
   * (§5.3, last paragraph).
   */
  lastIndexWithin(index: number, term: number): number {
    let at = Math.min(index, this.lastIndex);
    while (at > this.truncatedIndex && (this.term(at) as number) > term) at--;
    return at;
  }
}

/** Something that Raft rules out has happened, such as lost entries or two leaders in one term. */
export class RaftInvariantError extends Error {
  override readonly name = 'RaftInvariantError';
}
