/** Matches the leaves that a scan visits against a flat copy. See `bulk-scan.ts`. */
import type { Column } from '../../shared/columns/column.ts';
import { nullCount } from '../../shared/columns/column-nulls.ts';
import { columnView, share } from '../../shared/columns/column-view.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { Leaf } from '../columns/leaf.ts';
import { type CopySlice, type PickedRows, selectionFor } from '../columns/settled-rows.ts';
import type { KeyRange } from '../request.ts';
import type { FlatCopies, FlatCopy } from './flat-copies.ts';
import { GatheredRows } from './gathered-rows.ts';

/** Rows of a leaf or of a copy: those in `selected`, or else `count` rows starting at `from`. */
interface Stretch {
  readonly source: PickedRows;
  readonly selected: Int32Array | undefined;
  readonly from: number;
  count: number;
}

/** The visible rows of one scan, as stretches of a copy and of the leaves that differ from it. */
export class FlatReading {
  rows = 0;
  /** Records scanned, older versions and Lock records included. */
  records = 0;
  private readonly copy: FlatCopy | undefined;
  private stretches: Stretch[] = [];
  /** Rows that were taken from the copy. */
  private copied = 0;
  /**
   * The row of the copy that is expected next, and whether all before it were seen exactly once.
   */
  private next = 0;
  private gapless = true;
  /** The slices of the leaves visited, and where each starts among the rows read. */
  private readonly slices: CopySlice[] = [];
  private readonly starts: number[] = [];

  constructor(
    private readonly copies: FlatCopies,
    private readonly dictionary: Dictionary,
    private readonly range: KeyRange,
    private readonly readTs: number,
    private readonly positions: readonly number[],
  ) {
    const copy = copies.at(range);
    this.copy = copy?.positions === positions ? copy : undefined;
  }

  /** Position of the `nth` visible row within `[from, to)`, if there are that many. */
  nthVisible(leaf: Leaf, from: number, to: number, nth: number): number | undefined {
    if (to - from < nth) return undefined;
    const selection = selectionFor(nth);
    const found = leaf.visible(from, to, this.readTs, selection, nth);
    if (found < 0) return from + nth - 1;
    return found < nth ? undefined : selection[nth - 1];
  }

  /** Reads the positions `[from, to)` of the next leaf. */
  take(leaf: Leaf, from: number, to: number): void {
    const { copy, rows, copied } = this;
    this.records += to - from;
    const slice = leaf.copySlice(this.readTs);
    const whole = to - from === leaf.rows;
    if (slice.copy === copy?.id) {
      const at = whole ? slice.at : slice.at + this.count(leaf, 0, from);
      this.takeCopied(copy, at, whole ? slice.count : this.count(leaf, from, to));
    } else this.takeUnknown(leaf, from, to);
    if (!whole) return;
    slice.count = this.rows - rows;
    if (copy !== undefined && this.copied - copied === slice.count) {
      slice.copy = copy.id;
      slice.at = this.next - slice.count;
    }
    this.slices.push(slice);
    this.starts.push(rows);
  }

  /** Some columns of the rows, possibly as zero-copy views. */
  gathered(positions: readonly number[], capacity = this.rows): GatheredRows {
    return appendAll(this.noRows(positions, capacity), this.stretches);
  }

  noRows(positions: readonly number[], expected = 0): GatheredRows {
    return new GatheredRows(this.range.space, positions, this.dictionary, () => expected);
  }

  /**
   * Makes the rows read the copy of their range. Undefined if a later snapshot already has a
   * different copy.
   */
  keep(): FlatCopy | undefined {
    const { copy, range, readTs, rows, positions } = this;
    const hasWholeCopy = this.gapless && this.next === copy?.rows;
    if (hasWholeCopy && rows === copy.rows) return copy;
    if (copy !== undefined && copy.readTs > readTs) return undefined;

    // If rows were only added, the cached aggregation stays valid apart from those rows.
    const added = this.stretches.filter(({ source }) => source !== copy);
    const aggregation = hasWholeCopy ? copy.aggregation : undefined;
    if (aggregation !== undefined) appendAll(aggregation.added, added);

    const gathered = this.startsWithWholeCopy(copy)
      ? appendAll(copy.gathered, added)
      : this.gathered(positions, this.capacityOfNewCopy());
    const columns = this.sharedViews(gathered);
    const kept = this.copies.add({
      range,
      readTs,
      positions,
      columns,
      rows,
      gathered,
      aggregation,
    });
    for (const [i, slice] of this.slices.entries()) {
      slice.copy = kept.id;
      slice.at = this.starts[i] as number;
    }
    this.stretches = [{ source: kept, selected: undefined, from: 0, count: rows }];
    return kept;
  }

  /** Whether all new rows come after those of the copy, so that it can be extended in slice. */
  private startsWithWholeCopy(copy: FlatCopy | undefined): copy is FlatCopy {
    if (copy === undefined || !this.gapless || this.next !== copy.rows) return false;
    const [first] = this.stretches;
    return first?.source === copy && first.count === copy.rows;
  }

  /** The last range of a table grows, and reallocating its copy costs more than several scans. */
  private capacityOfNewCopy(): number {
    const { range, rows } = this;
    return range.end === prefixEnd(range.space.prefix) ? 2 * rows : rows;
  }

  /** Read-only views of the gathered columns, at the indices that they have in a leaf. */
  private sharedViews(gathered: GatheredRows): Column[] {
    const columns: Column[] = [];
    for (const [i, column] of gathered.columns.entries()) {
      const position = this.positions[i] as number;
      share(column, 'flat-copy');
      columns[position] = columnView(column, 0, this.rows);
      columns[position].nullFree = this.isNullFree(column, position);
    }
    return columns;
  }

  /** Whether a gathered column has no NULL; the copy's rows are not checked again. */
  private isNullFree(column: Column, position: number): boolean {
    let row = 0;
    return this.stretches.every(({ source, count }) => {
      row += count;
      return source.columns[position]?.nullFree || nullCount(column, row - count, row) === 0;
    });
  }

  private count(leaf: Leaf, from: number, to: number): number {
    const found = leaf.visible(from, to, this.readTs, selectionFor(to - from));
    return found < 0 ? to - from : found;
  }

  private takeCopied(source: FlatCopy, from: number, count: number): void {
    const last = this.stretches.at(-1);
    if (last?.source === source && last.from + last.count === from) last.count += count;
    else this.stretches.push({ source, selected: undefined, from, count });
    this.gapless &&= from === this.next;
    this.next = from + count;
    this.copied += count;
    this.rows += count;
  }

  /** A leaf that was split or garbage-collected, or belongs to another replica, may still match. */
  private takeUnknown(leaf: Leaf, from: number, to: number): void {
    const { copy } = this;
    const selection = selectionFor(to - from);
    const found = leaf.visible(from, to, this.readTs, selection);
    const count = found < 0 ? to - from : found;
    if (found >= 0) leaf.rowsAt(selection, count);
    if (copy !== undefined && this.next < copy.rows) {
      if (found < 0) for (let i = 0; i < count; i++) selection[i] = from + i;
      this.follow(copy, leaf, selection.subarray(0, count));
      return;
    }
    const selected = found < 0 ? undefined : selection.slice(0, count);
    this.stretches.push({ source: leaf, selected, from, count });
    this.rows += count;
  }

  /** Takes each row from the copy if it is the next one there, and otherwise from the leaf. */
  private follow(copy: FlatCopy, leaf: Leaf, rows: Int32Array): void {
    // The step doubles, because one column may match for many rows while the next differs at once.
    for (let i = 0, step = 1; i < rows.length; ) {
      let same = Math.min(step, rows.length - i, copy.rows - this.next);
      for (const at of this.positions) {
        const own = leaf.columns[at] as Column;
        same = equalRows(own, rows, i, copy.columns[at] as Column, this.next, same);
      }
      if (same > 0) this.takeCopied(copy, this.next, same);
      else {
        const last = this.stretches.at(-1);
        if (last?.source === leaf) last.count++;
        else this.stretches.push({ source: leaf, selected: rows.slice(i), from: 0, count: 1 });
        this.rows++;
      }
      i += Math.max(1, same);
      step = 2 * same + 1;
    }
  }
}

function appendAll(gathered: GatheredRows, stretches: readonly Stretch[]): GatheredRows {
  for (const { source, selected, from, count } of stretches) {
    gathered.append(source, selected, from, count);
  }
  return gathered;
}

/** How many of the `rows` from `from` on equal those of `copied` from `at` on, up to `limit`. */
function equalRows(
  own: Column,
  rows: Int32Array,
  from: number,
  copied: Column,
  at: number,
  limit: number,
): number {
  let i = 0;
  if (own.kind === 'string' && copied.kind === 'string' && !own.allNull) {
    while (i < limit && own.codes[rows[from + i] as number] === copied.codes[at + i]) i++;
  } else while (i < limit && Object.is(own.get(rows[from + i] as number), copied.get(at + i))) i++;
  return i;
}
