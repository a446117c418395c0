import { cached } from '../../shared/cached.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { KeySpace } from '../../shared/key.ts';
import type { LeafRows } from './leaf-rows.ts';

/** Minimum number of rows whose split and GC results are cached. */
const REMEMBERED_ROWS = 1 << 18;
/** Or as many rows as this number of full regions have, if that is more. */
const REMEMBERED_REGIONS = 3;

/** Evicted entries are removed from the queue in batches of this size. */
const BATCH = 1024;

interface Remembered {
  readonly rows: LeafRows;
  /** Their number at that time. */
  readonly count: number;
}

/**
 * Lets the replicas of a cluster keep sharing leaves: holds the empty rows that all stores start
 * with, and the rows that were recently split or garbage-collected.
 */
class SharedLeaves {
  /**
   * Number of rows whose split and GC results are cached: enough for a region's GC to reach all its
   * replicas. Rows refer to all their successors, so caching them until every store has followed
   * would retain every state that a leaf ever had. A store that lags further continues with its own
   * copies.
   */
  private reach = REMEMBERED_ROWS;
  private readonly beginnings = new Map<number, LeafRows>();
  /** Oldest first, from `passed` on. */
  private remembered: Remembered[] = [];
  /** Counter for the ids of `LeafRows`. */
  made = 0;
  private passed = 0;
  private total = 0;

  /** @param rows the number of rows in a full region */
  regionsHold(rows: number): void {
    this.reach = Math.max(REMEMBERED_ROWS, REMEMBERED_REGIONS * rows);
  }

  /** The empty rows with which every store's tree of a space starts. */
  beginning({ id }: KeySpace, none: () => LeafRows): LeafRows {
    const known = this.beginnings.get(id) ?? none();
    this.beginnings.set(id, known);
    return known;
  }

  /** Records that rows were split or garbage-collected. */
  remember(rows: LeafRows): void {
    this.remembered.push({ rows, count: rows.rows });
    this.total += rows.rows;
    while (this.total > this.reach && this.passed < this.remembered.length - 1) {
      const oldest = this.remembered[this.passed++] as Remembered;
      this.total -= oldest.count;
      this.forget(oldest.rows);
    }
    if (this.passed < BATCH) return;
    this.remembered = this.remembered.slice(this.passed);
    this.passed = 0;
  }

  private forget(rows: LeafRows): void {
    rows.forget();
    const { id } = rows.space;
    if (this.beginnings.get(id) === rows) this.beginnings.delete(id);
  }
}

const byCluster = new WeakMap<Dictionary, SharedLeaves>();

/** A cluster has one dictionary, so stores with the same one share their leaves. */
export function sharedLeavesOf(dictionary: Dictionary): SharedLeaves {
  return cached(byCluster, dictionary, () => new SharedLeaves());
}
