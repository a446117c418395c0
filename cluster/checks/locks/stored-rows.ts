import { cached } from '../../../base/cached.ts';
import type { Lock } from '../../mvcc/records.ts';
import { encodeTuple, type Key, type KeySpace, prefixEnd, type Stored } from '../../shared/key.ts';
import { handleOfEntry, rowOf } from '../../tidb/index.ts';
import { decodeBound } from '../../tikv/columns/bound.ts';
import type { Engine } from '../../tikv/index.ts';
import type { KeyRange } from '../../tikv/request.ts';
import { VisibleRows } from '../responses/read-specification.ts';
import type { ReplicaLocator } from './replica-locator.ts';
import type { RowSelection } from './row-selection.ts';

export interface KeyedValues {
  readonly key: Key;
  readonly values: readonly Stored[];
}

/** The part of a range that one replica holds. */
interface Piece extends KeyRange {
  readonly engine: Engine;
}

/** Reads a snapshot from the disks of the stores, without a request. */
export class StoredRows {
  /** False once a read has met a commit in progress, or a region without a complete replica. */
  isCertain = true;
  /** By key space. Listing them visits every lock of the store, which is too slow for each row. */
  private readonly locks = new Map<Engine, Map<number, readonly Lock[]>>();

  constructor(
    private readonly replicas: ReplicaLocator,
    private readonly readTs: number,
  ) {}

  /** The records under the prefixes, of all versions. */
  count({ table, index, prefixes }: RowSelection): number {
    let records = 0;
    for (const { engine, space, start, end } of this.piecesOf(
      index?.space ?? table.records,
      prefixes,
    )) {
      records += engine
        .tree(space)
        .countRecords(decodeBound(space, start), decodeBound(space, end));
    }
    return records;
  }

  /** The matching rows, with the values of all columns. */
  matching({ table, index, prefixes, matches }: RowSelection): KeyedValues[] {
    const handles = index
      ? this.read(index.space, prefixes).map(({ key, values }) => handleOfEntry(index, key, values))
      : prefixes;
    return this.read(table.records, handles)
      .map(({ key, values }) => ({ key, values: rowOf(table, key.values, values) }))
      .filter(({ values }) => matches(values));
  }

  private read(space: KeySpace, prefixes: RowSelection['prefixes']): KeyedValues[] {
    const rows = new VisibleRows(this.readTs);
    for (const piece of this.piecesOf(space, prefixes)) {
      if (this.mayChange(piece)) this.isCertain = false;
      rows.add(piece.engine, piece);
    }
    return Array.from({ length: rows.count }, (_, row) => ({
      key: rows.keyAt(row, space),
      values: space.valueKinds.map((_kind, at) => rows.valueAt(row, space.keyKinds.length + at)),
    }));
  }

  private mayChange({ engine, space, start, end }: Piece): boolean {
    if (engine.safePoint > this.readTs) return true;
    const bySpace = cached(this.locks, engine, () => new Map<number, readonly Lock[]>());
    const mayCommit = ({ type, startTs }: Lock): boolean =>
      (type === 'put' || type === 'delete') && startTs <= this.readTs;
    const locks = cached(bySpace, space.id, () => engine.locks.inSpace(space.id).filter(mayCommit));
    return locks.some(({ key }) => start <= key.encoded && key.encoded < end);
  }

  private piecesOf(space: KeySpace, prefixes: RowSelection['prefixes']): Piece[] {
    const pieces: Piece[] = [];
    for (const prefix of prefixes) {
      let start = encodeTuple(space, prefix);
      for (const end = prefixEnd(start); start < end; ) {
        const piece = this.firstPiece({ space, start, end });
        if (piece === undefined) this.isCertain = false;
        // Asking an engine for a tree that it lacks would create that tree.
        else if (piece.engine.hasTree(space)) pieces.push(piece);
        else if (this.mayChange(piece)) this.isCertain = false;
        start = piece?.end ?? end;
      }
    }
    return pieces;
  }

  private firstPiece({ space, start, end }: KeyRange): Piece | undefined {
    const replica = this.replicas.locate(start);
    if (replica === undefined) return undefined;
    const { storage, disk } = replica;
    const endKey = storage.region.endKey || end;
    return { space, start, end: endKey < end ? endKey : end, engine: disk.engine };
  }
}
