/** The group assignment of a chunk's rows. */
export interface GroupedRows {
  readonly groups: Int32Array;
  /** Total number of groups, including those that these rows started. */
  readonly count: number;
  /** The rows that started a new group, in group order. New groups have the highest numbers. */
  readonly fresh: Int32Array;
  /** Number of new groups, and of valid entries in `fresh`. */
  readonly opened: number;
  /** Each group's rows are contiguous, from one entry of `fresh` to the next. */
  readonly sorted: boolean;
}

/** Rows sorted by group. `groups` is computed only on demand. */
export class SortedRows implements GroupedRows {
  readonly sorted = true;
  readonly count: number;
  readonly opened: number;
  private written: Int32Array | undefined = undefined;

  /**
   * @param length rows in the chunk
   * @param before previous group count; rows before `fresh[0]` belong to the last such group
   */
  constructor(
    private readonly length: number,
    readonly fresh: Int32Array,
    before: number,
  ) {
    this.opened = fresh.length;
    this.count = before + fresh.length;
  }

  get groups(): Int32Array {
    if (this.written !== undefined) return this.written;
    const { length, fresh, opened, count } = this;
    const before = count - opened;
    this.written = new Int32Array(length).fill(before - 1, 0, fresh[0]);
    for (let at = 0; at < opened; at++) this.written.fill(before + at, fresh[at], fresh[at + 1]);
    return this.written;
  }
}
