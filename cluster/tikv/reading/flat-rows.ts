/**
 * Copies of the visible rows of long ranges, side by side, one for all stores of a cluster. A copy
 * is never trusted for its range: a scan walks its own replica's leaves, and takes from the copy
 * only rows that were found equal to theirs. So a replica that is wrong still answers wrongly.
 */
import { cached } from '../../shared/cached.ts';
import type { Column } from '../../shared/columns/column.ts';
import { nullCount } from '../../shared/columns/column-nulls.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { KeySpace } from '../../shared/key.ts';
import type { Leaf } from '../columns/leaf.ts';
import type { PickedRows, Place } from '../columns/settled-rows.ts';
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
  /** Rows that the copy lacks. */
  private readonly added: Stretch[] = [];
  /** The row of the copy that is expected next, and whether all before it were met, once each. */
  private next = 0;
  private gapless = true;
  /** Places of the leaves, and where their rows begin among those read. */
  private readonly places: Place[] = [];
  private readonly starts: number[] = [];
  private selection = new Int32Array(0);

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
    const found = this.select(leaf, from, to);
    if (found < 0) return from + nth - 1;
    return found < nth ? undefined : this.selection[nth - 1];
  }

  /** Reads the positions `[from, to)` of the next leaf. */
  take(leaf: Leaf, from: number, to: number): void {
    const { copy, rows } = this;
    this.records += to - from;
    const place = leaf.place(this.readTs);
    const whole = to - from === leaf.rows;
    if (place !== undefined && place.copy === copy?.id) {
      const at = whole ? place.at : place.at + this.count(leaf, 0, from);
      const count = whole ? place.count : this.count(leaf, from, to);
      this.gapless &&= at === this.next;
      this.next = at + count;
      this.takeCopied(copy, count);
    } else this.takeUnknown(leaf, from, to, whole ? place : undefined);
    if (place === undefined || !whole) return;
    this.places.push(place);
    this.starts.push(rows);
  }

  /** Some columns of the rows; they may be lent. */
  gathered(positions: readonly number[]): PickedRows {
    const gathered = this.noRows(positions, this.rows);
    appendAll(gathered, this.stretches);
    return gathered;
  }

  noRows(positions: readonly number[], expected = 0): GatheredRows {
    return new GatheredRows(this.range.space, positions, this.dictionary, Math.max(1, expected));
  }

  /** The copy of just these rows, from now on; undefined where a later snapshot has another. */
  keep(): FlatRows | undefined {
    const { copy, range, readTs, rows, positions } = this;
    const grown = this.gapless && this.next === copy?.rows;
    if (grown && rows === copy.rows) return copy;
    if (copy !== undefined && copy.readTs > readTs) return undefined;
    const known = grown ? copy.known : undefined;
    if (known !== undefined) appendAll(known.added, this.added);
    const columns: Column[] = [];
    for (const [i, column] of this.gathered(positions).columns.entries()) {
      const at = positions[i] as number;
      column.nullFree = this.isNullFree(column, at);
      columns[at] = column;
    }
    const copies = flatCopiesOf(this.dictionary);
    const made = copies.keep({ range, readTs, positions, columns, rows, known });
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
    const found = this.select(leaf, from, to);
    return found < 0 ? to - from : found;
  }

  private select(leaf: Leaf, from: number, to: number): number {
    if (this.selection.length < to - from) this.selection = new Int32Array(2 * (to - from));
    return leaf.visible(from, to, this.readTs, this.selection);
  }

  /** Takes the `count` rows of the copy before the next one. */
  private takeCopied(source: FlatRows, count: number): void {
    const from = this.next - count;
    const last = this.stretches.at(-1);
    if (last?.source === source && last.from + last.count === from) last.count += count;
    else this.stretches.push({ source, selected: undefined, from, count });
    this.rows += count;
  }

  /** A leaf that was divided, or lost garbage, or is another replica's may have the same rows. */
  private takeUnknown(leaf: Leaf, from: number, to: number, place: Place | undefined): void {
    const found = this.select(leaf, from, to);
    const { copy, selection, next } = this;
    const count = found < 0 ? to - from : found;
    if (found >= 0) leaf.rowsAt(selection, count);
    else if (copy !== undefined) for (let i = 0; i < count; i++) selection[i] = from + i;
    if (place !== undefined) place.count = count;
    if (copy !== undefined && this.follow(copy, leaf, count)) {
      if (place !== undefined) [place.copy, place.at] = [copy.id, next];
      this.takeCopied(copy, count);
      return;
    }
    const selected = found < 0 ? undefined : selection.slice(0, count);
    this.stretches.push({ source: leaf, selected, from, count });
    this.rows += count;
  }

  /** Passes the selected rows that come next in the copy, and notes the others; true: none. */
  private follow(copy: FlatRows, leaf: Leaf, count: number): boolean {
    const { selection } = this;
    const added: number[] = [];
    // In steps that double: one column may be equal for long where the next differs at once.
    for (let i = 0, step = 1; i < count; ) {
      let same = Math.min(step, count - i, copy.rows - this.next);
      for (const at of this.positions) {
        const own = leaf.columns[at] as Column;
        same = equalRows(own, selection, i, copy.columns[at] as Column, this.next, same);
      }
      this.next += same;
      i += same;
      step = 2 * same + 1;
      if (same === 0) added.push(selection[i++] as number);
    }
    if (added.length === 0) return true;
    const selected = new Int32Array(added);
    this.added.push({ source: leaf, selected, from: 0, count: added.length });
    return false;
  }
}

function appendAll(gathered: GatheredRows, stretches: readonly Stretch[]): void {
  for (const { source, selected, from, count } of stretches) {
    gathered.append(source, selected, from, count);
  }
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
  if (own.kind === 'string' && copied.kind === 'string' && !own.vacant) {
    while (i < most && own.codes[rows[from + i] as number] === copied.codes[at + i]) i++;
  } else while (i < most && Object.is(own.get(rows[from + i] as number), copied.get(at + i))) i++;
  return i;
}
