import { FAIL, OK } from '../recorded/operations.ts';
import { startsOf } from '../typed-arrays/growing.ts';
import { PairIndex } from '../typed-arrays/pair-index.ts';
import type { LedgerLog, LedgerTable, PostingLog } from './ledger-log.ts';

/**
 * A ledger log with the joins that its checks share, computed once in linear time: rows ordered by
 * (account, causality id), rows by posting group, and the posting of each group.
 */
export class JoinedLedger {
  readonly postings: PostingLog;
  readonly table: LedgerTable;
  /** Row numbers by account, then causality id. */
  readonly order: Int32Array;
  /** The rows of account code c are `order[starts[c]]` up to `order[starts[c + 1]]`. */
  readonly starts: Int32Array;
  readonly groups: PairIndex;
  /** By row: the number of its group. */
  readonly groupOfRow: Int32Array;
  /** By group number: its first row, and its second or -1. */
  readonly firstRow: Int32Array;
  readonly secondRow: Int32Array;
  /** By group number: how many rows it has. */
  readonly rowCount: Int32Array;
  /** By group number: the posting that wrote it, or -1. */
  readonly postingOfGroup: Int32Array;
  /** By posting: the number of its group among the visible ones, or -1. */
  readonly groupOfPosting: Int32Array;

  constructor(readonly log: LedgerLog) {
    this.postings = log.postings;
    this.table = log.table;
    const rows = this.table.length;
    this.starts = startsOf(this.table.account, this.table.codes + 1);
    this.order = orderOf(this.table, this.starts);
    this.groups = new PairIndex(rows);
    this.groupOfRow = new Int32Array(rows);
    this.firstRow = new Int32Array(rows).fill(-1);
    this.secondRow = new Int32Array(rows).fill(-1);
    this.rowCount = new Int32Array(rows);
    this.postingOfGroup = new Int32Array(rows).fill(-1);
    this.groupOfPosting = new Int32Array(this.postings.length);
    this.joinGroups();
  }

  /** The posting that wrote a row, or -1. */
  postingOfRow(row: number): number {
    return this.postingOfGroup[this.groupOfRow[row] as number] as number;
  }

  /** When the posting of a row completed; 0 for an initial row, infinite if no client wrote it. */
  timeOfRow(row: number): number {
    const posting = this.postingOfRow(row);
    if (posting >= 0) return this.timeOfPosting(posting);
    return this.table.cid.at(row) === 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  /** A loaded one may have been damaged at any time, which only the final read shows. */
  timeOfPosting(posting: number): number {
    return this.isLoaded(posting) ? this.log.endUs : this.postings.completedAtUs.at(posting);
  }

  isLoaded(posting: number): boolean {
    return posting >= 0 && posting < this.postings.loaded;
  }

  /** The operations that wrote these rows. */
  opsOfRows(rows: readonly number[]): number[] {
    const postings = rows.map((row) => this.postingOfRow(row)).filter((posting) => posting >= 0);
    return postings.map((posting) => this.postings.op.at(posting));
  }

  /** Author of a row: `transfer #9`, with its outcome unless it was committed. */
  authorOf(row: number): string {
    const posting = this.postingOfRow(row);
    if (posting >= 0) return `transfer ${this.nameOf(posting)}`;
    if (this.table.cid.at(row) === 0) return 'the loader';
    return `an unknown writer (group ${this.table.group(row)})`;
  }

  /** A posting by its operation: `#9`, with its outcome unless it was committed. */
  nameOf(posting: number): string {
    if (this.isLoaded(posting)) return `${posting + 1} of the loaded past`;
    const outcome = this.postings.outcome.at(posting);
    const word = outcome === FAIL ? ' (reported as failed)' : ' (outcome unknown)';
    return `#${this.postings.op.at(posting)}${outcome === OK ? '' : word}`;
  }

  private joinGroups(): void {
    const { table, groups } = this;
    for (let row = 0; row < table.length; row++) {
      const group = groups.numberOf(table.groupHigh.at(row), table.groupLow.at(row));
      this.groupOfRow[row] = group;
      const count = (this.rowCount[group] as number) + 1;
      this.rowCount[group] = count;
      if (count === 1) this.firstRow[group] = row;
      else if (count === 2) this.secondRow[group] = row;
    }
    const { groupHigh, groupLow } = this.postings;
    for (let posting = 0; posting < this.postings.length; posting++) {
      const group = groups.find(groupHigh.at(posting), groupLow.at(posting));
      this.groupOfPosting[posting] = group;
      if (group >= 0) this.postingOfGroup[group] = posting;
    }
  }
}

function orderOf(table: LedgerTable, starts: Int32Array): Int32Array {
  const order = new Int32Array(table.length);
  const next = starts.slice();
  for (let row = 0; row < table.length; row++) {
    const account = table.account.at(row);
    const position = next[account] as number;
    order[position] = row;
    next[account] = position + 1;
  }
  const scratch = new Int32Array(table.length);
  for (let code = 0; code <= table.codes; code++) {
    const run = order.subarray(starts[code], starts[code + 1]);
    if (run.length > 1) sortRun(table, run, scratch);
  }
  return order;
}

/**
 * Sorts the rows of one account by causality id. A correct chain has each id from 0 exactly once,
 * so a row's id is its position; only a broken chain needs a comparison sort.
 */
function sortRun(table: LedgerTable, run: Int32Array, scratch: Int32Array): void {
  const { length } = run;
  const placed = scratch.subarray(0, length).fill(-1);
  for (let i = 0; i < length; i++) {
    const row = run[i] as number;
    const cid = table.cid.at(row);
    if (!(cid >= 0 && cid < length) || placed[cid] !== -1) {
      run.sort((a, b) => compareIds(table.cid.at(a), table.cid.at(b)) || a - b);
      return;
    }
    placed[cid] = row;
  }
  run.set(placed);
}

/** By number; NaN, which stands for NULL, first. */
function compareIds(a: number, b: number): number {
  if (Number.isNaN(a)) return Number.isNaN(b) ? 0 : -1;
  return Number.isNaN(b) ? 1 : a - b;
}
