import { cached } from '../../shared/cached.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { KeySpace } from '../../shared/key.ts';
import type { LeafRows } from './leaf-rows.ts';

/** Least number of rows whose successors are remembered. */
const REMEMBERED_ROWS = 1 << 18;
/** Or as many rows as this number of full regions have, if that is more. */
const REMEMBERED_REGIONS = 3;

/** Passed entries of the queue are let go in lots. */
const LOT = 1024;

interface Remembered {
  readonly rows: LeafRows;
  /** How many they were then. */
  readonly count: number;
}

/** Rows that one cluster's stores begin with, and rows that lately came apart or lost garbage. */
class SharedLeaves {
  /**
   * Number of rows whose successors are remembered, the latest that were divided or lost garbage:
   * enough for a region's garbage collection to reach all its replicas. Rows refer to all their
   * successors: if these were remembered until every store has followed, so would be every state
   * that a leaf ever had. A store that falls further behind goes on with its own copies.
   */
  private reach = REMEMBERED_ROWS;
  private readonly beginnings = new Map<number, LeafRows>();
  /** Oldest first, from `passed` on. */
  private remembered: Remembered[] = [];
  /** Numbers the rows of leaves. */
  made = 0;
  private passed = 0;
  private total = 0;

  /** @param rows of a region that is full */
  regionsHold(rows: number): void {
    this.reach = Math.max(REMEMBERED_ROWS, REMEMBERED_REGIONS * rows);
  }

  /** The rows with which every store's tree of a space begins: none, when the first asks. */
  beginning({ id }: KeySpace, none: () => LeafRows): LeafRows {
    const known = this.beginnings.get(id) ?? none();
    this.beginnings.set(id, known);
    return known;
  }

  /** Rows came apart, or lost some. */
  remember(rows: LeafRows): void {
    this.remembered.push({ rows, count: rows.rows });
    this.total += rows.rows;
    while (this.total > this.reach && this.passed < this.remembered.length - 1) {
      const oldest = this.remembered[this.passed++] as Remembered;
      this.total -= oldest.count;
      this.forget(oldest.rows);
    }
    if (this.passed < LOT) return;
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
