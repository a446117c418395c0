/** The flat copies of a cluster, shared by all its stores. See `bulk-scan.ts`. */
import type { KeySpace } from '../../shared/key.ts';
import type { PickedRows } from '../columns/settled-rows.ts';
import type { KeyRange } from '../request.ts';
import type { GatheredRows } from './gathered-rows.ts';

/** Limit on the values in all copies, of 4 to 9 bytes each; beyond it the oldest are evicted. */
const MAX_CELLS = 2 ** 26;
/** A scan of whole rows, such as ADMIN CHECK, must not widen the copies permanently. */
const MAX_COLUMNS = 4;

/**
 * The visible rows of one range in contiguous arrays. The columns have the same indices as in a
 * leaf. They are immutable, because responses share them.
 */
export interface FlatCopy extends PickedRows {
  readonly id: number;
  readonly range: KeyRange;
  readonly readTs: number;
  /** Indices of the columns that it contains. */
  readonly positions: readonly number[];
  /** The arrays that its columns are views of. The next copy may append to them. */
  readonly gathered: GatheredRows;
  aggregation: CachedAggregation | undefined;
}

/** The latest aggregation of a copy, or of an earlier copy that lacked only the `added` rows. */
interface CachedAggregation {
  readonly name: string;
  readonly groups: PickedRows;
  readonly added: GatheredRows;
}

/** No two copies overlap. */
export class FlatCopies {
  /** Newest first. */
  private all: FlatCopy[] = [];
  private lastId = 0;
  /** The columns to copy, by the id of the key space. */
  private readonly columns = new Map<number, readonly number[]>();

  /**
   * The columns to copy for a request: all that were ever requested, so that both sides of a join
   * use one copy. If those are too many, a request that `mayEvict` replaces them with its own, and
   * any other gets undefined.
   */
  positions(
    { id }: KeySpace,
    requested: readonly number[],
    mayEvict: boolean,
  ): readonly number[] | undefined {
    const current = this.columns.get(id) ?? [];
    const union = [...new Set([...current, ...requested])];
    if (union.length === current.length) return current;
    if (union.length > MAX_COLUMNS && !mayEvict) return undefined;
    const positions = union.length > MAX_COLUMNS ? [...new Set(requested)] : union;
    this.columns.set(id, positions);
    return positions;
  }

  /** The copy that contains the start of a range. */
  at({ space, start }: KeyRange): FlatCopy | undefined {
    if (!this.columns.has(space.id)) return undefined;
    return this.all.find(({ range }) => range.start <= start && start < range.end);
  }

  /** Adds a copy, and evicts those that overlap it. */
  add(rows: Omit<FlatCopy, 'id'>): FlatCopy {
    const { start, end } = rows.range;
    const copy = { ...rows, id: ++this.lastId };
    const others = this.all.filter(({ range }) => range.end <= start || range.start >= end);
    let cells = 0;
    this.all = [copy, ...others].filter((each) => {
      cells += each.rows * each.positions.length;
      return cells <= MAX_CELLS;
    });
    return copy;
  }
}
