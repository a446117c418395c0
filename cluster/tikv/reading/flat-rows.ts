/**
 * Copies of the visible rows of long ranges, side by side, one for all stores of a cluster. A copy
 * is never trusted for its range: a scan walks its own replica's leaves, and takes from the copy
 * only rows that were found equal to theirs. So a replica that is wrong still answers wrongly.
 */
import { cached } from '../../shared/cached.ts';
import type { Column } from '../../shared/columns/column.ts';
import { nullCount } from '../../shared/columns/column-nulls.ts';
import { columnView, markCopied } from '../../shared/columns/column-view.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import { type KeySpace, prefixEnd } from '../../shared/key.ts';
import type { Leaf } from '../columns/leaf.ts';
import { type PickedRows, type Place, selectionFor } from '../columns/settled-rows.ts';
import type { KeyRange } from '../request.ts';
import { GatheredRows } from './gathered-rows.ts';

/** Values in all copies of a cluster, of 4 to 9 bytes each; beyond that the oldest copies go. */
const MOST_CELLS = 2 ** 26;
/** A scan of whole rows, as by ADMIN CHECK, must not widen the copies for good. */
const MOST_COLUMNS = 4;

/** A copy. Its columns stand where a leaf has them, and never change: answers share them. */
export interface FlatRows extends PickedRows {
  readonly id: number;
  readonly range: KeyRange;
  readonly readTs: number;
  /** The columns that it has. */
  readonly positions: readonly number[];
  /** The arrays of which its columns are views: the next copy may go on behind its rows. */
  readonly gathered: GatheredRows;
  known: KnownGroups | undefined;
}

/** The latest aggregation of a copy, or of an earlier one that lacked only the `added` rows. */
interface KnownGroups {
  readonly name: string;
  readonly groups: PickedRows;
  readonly added: GatheredRows;
}

/** The copies of one cluster; no two overlap. */
class FlatCopies {
  private all: FlatRows[] = [];
  private made = 0;
  private readonly asked = new Map<number, readonly number[]>();

  /**
   * The columns to copy: all that were asked for, so that both sides of a join use one copy. Where
   * these are too many, those of a request that `insists`.
   */
  positions({ id }: KeySpace, requested: readonly number[], insists: boolean) {
    const asked = this.asked.get(id) ?? [];
    const all = [...new Set([...asked, ...requested])];
    if (all.length === asked.length) return asked;
    if (all.length > MOST_COLUMNS && !insists) return undefined;
    this.asked.set(id, all.length > MOST_COLUMNS ? [...new Set(requested)] : all);
    return this.asked.get(id);
  }

  /** The copy in which a range begins. */
  at({ space, start }: KeyRange): FlatRows | undefined {
    if (!this.asked.has(space.id)) return undefined;
    return this.all.find(({ range }) => range.start <= start && start < range.end);
  }

  keep(rows: Omit<FlatRows, 'id'>): FlatRows {
    const { start, end } = rows.range;
    const copy = { ...rows, id: ++this.made };
    const others = this.all.filter(({ range }) => range.end <= start || range.start >= end);
    let cells = 0;
    this.all = [copy, ...others].filter((each) => {
      cells += each.rows * each.positions.length;
      return cells <= MOST_CELLS;
    });
    return copy;
  }
}

const byCluster = new WeakMap<Dictionary, FlatCopies>();

export function flatCopiesOf(dictionary: Dictionary): FlatCopies {
  return cached(byCluster, dictionary, () => new FlatCopies());
}

/** Rows of a leaf or of a copy: those `selected`, or else those from `from` on. */
interface Stretch {
  readonly source: PickedRows;
  readonly selected: Int32Array | undefined;
  readonly from: number;
  count: number;
}

/** The visible rows of one scan, as stretches of a copy and of the leaves that differ from it. */
export class FlatReading {
  rows = 0;
  /** Records passed, older versions and Lock records included. */
  records = 0;
  private readonly copy: FlatRows | undefined;
  private stretches: Stretch[] = [];
  /** Rows that were taken from the copy. */
  private copied = 0;
  /** The row of the copy that is expected next, and whether all before it were met, once each. */
  private next = 0;
  private gapless = true;
  /** Places of the leaves, and where their rows begin among those read. */
  private readonly places: Place[] = [];
  private readonly starts: number[] = [];

  constructor(
    private readonly dictionary: Dictionary,
    private readonly range: KeyRange,
    private readonly readTs: number,
    private readonly positions: readonly number[],
  ) {
    const copy = flatCopiesOf(dictionary).at(range);
    this.copy = copy?.positions === positions ? copy : undefined;
  }

  /** Position of the `nth` visible row within `[from, to)`, if there are so many. */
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
    const place = leaf.place(this.readTs);
    const whole = to - from === leaf.rows;
    if (place.copy === copy?.id) {
      const at = whole ? place.at : place.at + this.count(leaf, 0, from);
      this.takeCopied(copy, at, whole ? place.count : this.count(leaf, from, to));
    } else this.takeUnknown(leaf, from, to);
    if (!whole) return;
    place.count = this.rows - rows;
    if (copy !== undefined && this.copied - copied === place.count) {
      place.copy = copy.id;
      place.at = this.next - place.count;
    }
    this.places.push(place);
    this.starts.push(rows);
  }

  /** Some columns of the rows; they may be lent. */
  gathered(positions: readonly number[], room = this.rows): GatheredRows {
    return appendAll(this.noRows(positions, room), this.stretches);
  }

  noRows(positions: readonly number[], expected = 0): GatheredRows {
    return new GatheredRows(this.range.space, positions, this.dictionary, () => expected);
  }

  /** The copy of just these rows, from now on; undefined where a later snapshot has another. */
  keep(): FlatRows | undefined {
    const { copy, range, readTs, rows, positions } = this;
    const grown = this.gapless && this.next === copy?.rows;
    if (grown && rows === copy.rows) return copy;
    if (copy !== undefined && copy.readTs > readTs) return undefined;
    const known = grown ? copy.known : undefined;
    const added = this.stretches.filter(({ source }) => source !== copy);
    if (known !== undefined) appendAll(known.added, added);
    const [first] = this.stretches;
    const atEnd = grown && first?.source === copy && first.count === copy.rows;
    // The last range of a table grows, and to move its copy costs more than several readings.
    const room = range.end === prefixEnd(range.space.prefix) ? 2 * rows : rows;
    const gathered = atEnd ? appendAll(copy.gathered, added) : this.gathered(positions, room);
    const columns: Column[] = [];
    for (const [i, column] of gathered.columns.entries()) {
      const at = positions[i] as number;
      columns[at] = columnView(column, 0, rows);
      columns[at].nullFree = this.isNullFree(column, at);
      markCopied(column);
    }
    const copies = flatCopiesOf(this.dictionary);
    const made = copies.keep({ range, readTs, positions, columns, rows, gathered, known });
    this.places.forEach((place, i) => {
      place.copy = made.id;
      place.at = this.starts[i] as number;
    });
    this.stretches = [{ source: made, selected: undefined, from: 0, count: rows }];
    return made;
  }

  /** Whether a gathered column has no NULL; the copy's rows need no second look. */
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

  private takeCopied(source: FlatRows, from: number, count: number): void {
    const last = this.stretches.at(-1);
    if (last?.source === source && last.from + last.count === from) last.count += count;
    else this.stretches.push({ source, selected: undefined, from, count });
    this.gapless &&= from === this.next;
    this.next = from + count;
    this.copied += count;
    this.rows += count;
  }

  /** A leaf that was divided, or lost garbage, or is another replica's may have the same rows. */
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

  /** Takes the rows that come next in the copy from there, and the others from the leaf. */
  private follow(copy: FlatRows, leaf: Leaf, rows: Int32Array): void {
    // In steps that double: one column may be equal for long where the next differs at once.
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

/** How many of the `rows` from `from` on equal those of `copied` from `at` on, up to `most`. */
function equalRows(
  own: Column,
  rows: Int32Array,
  from: number,
  copied: Column,
  at: number,
  most: number,
): number {
  let i = 0;
  if (own.kind === 'string' && copied.kind === 'string' && !own.allNull) {
    while (i < most && own.codes[rows[from + i] as number] === copied.codes[at + i]) i++;
  } else while (i < most && Object.is(own.get(rows[from + i] as number), copied.get(at + i))) i++;
  return i;
}
