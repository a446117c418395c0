/**
 * The result that a read must have, computed record by record from the data of the replica that
 * served it. It shares no code with `tikv/reading/`, and uses none of its caches.
 */
import { countBefore } from '../../../base/binary-search.ts';
import { type Lock, WRITE_DELETE, WRITE_PUT } from '../../mvcc/records.ts';
import { type Key, makeKey, type Stored } from '../../shared/key.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import { decodeBound } from '../../tikv/columns/bound.ts';
import type { Leaf } from '../../tikv/columns/leaf.ts';
import type { Engine } from '../../tikv/index.ts';
import type { ScanResult } from '../../tikv/reading/coprocessor.ts';
import type { BatchGetRequest, CopRequest, GetRequest, KeyRange } from '../../tikv/request.ts';
import { sameValue } from '../effects.ts';
import { coveredBy } from './key-ranges.ts';

/** How a response differs from its specification. */
export interface Misread {
  readonly key?: Key;
  readonly expected: string;
  /** A clause about the read: `returned no row`. */
  readonly observed: string;
}

type Read = GetRequest | BatchGetRequest | CopRequest;

export function checkRow(
  engine: Engine,
  request: GetRequest | BatchGetRequest,
  key: Key,
  returned: readonly Stored[] | undefined,
): Misread | undefined {
  const lock = engine.lock(key);
  if (lock !== undefined && mustStopAt(lock, request)) return ignored(lock);
  const cursor = engine.writes(key, request.readTs);
  while (cursor.valid && cursor.type !== WRITE_PUT && cursor.type !== WRITE_DELETE) cursor.next();
  const columns = request.kind === 'batch-get' ? request.columns : undefined;
  const value = cursor.valid && cursor.type === WRITE_PUT ? cursor.value(columns) : undefined;
  if (sameValue(value, returned)) return undefined;
  return { key, expected: describeRow(value), observed: `returned ${describeRow(returned)}` };
}

/** Of a pushed-down program only the input is known here, so only its rows are counted. */
export function checkScan(
  engine: Engine,
  request: CopRequest,
  result: ScanResult,
): Misread | undefined {
  const { readTs, descending, program, limit } = request;
  const ranges = coveredBy(request, result.resumeAt);
  const lock = result.complete ? firstIgnored(engine, request, ranges) : undefined;
  if (lock !== undefined) return ignored(lock);
  // A program that needs no more rows stops wherever its batch ends.
  if (program !== undefined && !result.complete) return undefined;
  const rows = new VisibleRows(readTs);
  for (const range of ranges) rows.add(engine, range);
  const expected = Math.min(rows.count, (program === undefined ? limit : undefined) ?? rows.count);
  const found = program === undefined ? result.rows : result.processedKeys;
  if (found !== expected) return { expected: `${expected} rows`, observed: `found ${found} rows` };
  if (program !== undefined) return undefined;
  for (let at = 0; at < found; at++) {
    const row = descending ? rows.count - 1 - at : at;
    for (let column = 0; column < request.columns.length; column++) {
      const stored = rows.valueAt(row, request.columns[column] as number);
      const value = result.columns[column]?.get(at);
      if (Object.is(stored, value)) continue;
      const key = rows.keyAt(row, (ranges[0] as KeyRange).space);
      return { key, expected: `the value ${stored}`, observed: `returned the value ${value}` };
    }
  }
  return undefined;
}

/** The records that `checkScan` has to visit. */
export function recordsOf(engine: Engine, request: CopRequest, result: ScanResult): number {
  if (result.complete || request.program !== undefined) return result.totalKeys;
  let records = 0;
  for (const { space, start, end } of request.ranges) {
    const bounds = [decodeBound(space, start), decodeBound(space, end)] as const;
    records += engine.tree(space).countRecords(...bounds);
  }
  return records;
}

function firstIgnored(engine: Engine, request: CopRequest, ranges: readonly KeyRange[]) {
  const [first] = ranges;
  if (first === undefined || engine.locks.size === 0) return undefined;
  return engine.locks.inSpace(first.space.id).find((lock) => {
    if (!mustStopAt(lock, request)) return false;
    const { encoded } = lock.key;
    const range = ranges[countBefore(ranges, ({ end }) => end <= encoded)];
    return range !== undefined && range.start <= encoded;
  });
}

/** Whether the lock may still become a change that the read has to see. */
function mustStopAt(lock: Lock, { readTs, bypass }: Read): boolean {
  const { type, startTs, minCommitTs, key, primary, secondaries } = lock;
  const mayBeVisible = startTs <= readTs && minCommitTs <= readTs && !bypass.includes(startTs);
  const isUndecided = secondaries === undefined && key.encoded === primary.encoded;
  return (
    (type === 'put' || type === 'delete') && mayBeVisible && !(readTs === MAX_TS && isUndecided)
  );
}

function ignored({ key, startTs }: Lock): Misread {
  return { key, expected: 'KeyIsLocked', observed: `ignored the lock of transaction ${startTs}` };
}

export function describeRow(values: readonly Stored[] | undefined): string {
  return values === undefined ? 'no row' : `(${values.map((one) => one ?? 'NULL').join(', ')})`;
}

/** The records that a read sees, in key order. */
export class VisibleRows {
  private readonly leaves: Leaf[] = [];
  private readonly positions: number[] = [];

  constructor(private readonly readTs: number) {}

  get count(): number {
    return this.positions.length;
  }

  add(engine: Engine, { space, start, end }: KeyRange): void {
    const bounds = [decodeBound(space, start), decodeBound(space, end)] as const;
    engine.tree(space).eachLeaf(...bounds, (leaf, from, to) => {
      let isSettled = false;
      for (let position = from; position < to; position++) {
        if (!leaf.continues(position)) isSettled = false;
        if (isSettled || leaf.commitTs(position) > this.readTs) continue;
        const type = leaf.type(position);
        isSettled = type === WRITE_PUT || type === WRITE_DELETE;
        if (type !== WRITE_PUT) continue;
        this.leaves.push(leaf);
        this.positions.push(position);
      }
    });
  }

  valueAt(row: number, column: number): Stored {
    const leaf = this.leaves[row] as Leaf;
    return leaf.columns[column]?.get(leaf.order[this.positions[row] as number] as number) ?? null;
  }

  keyAt(row: number, space: KeyRange['space']): Key {
    const values = space.keyKinds.map((_, column) => this.valueAt(row, column));
    return makeKey(space, values);
  }
}
