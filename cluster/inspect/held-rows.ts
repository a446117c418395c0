import { WRITE_DELETE, WRITE_PUT } from '../mvcc/records.ts';
import type { Entry } from '../raft/index.ts';
import type { Column } from '../shared/columns/column.ts';
import { prefixEnd } from '../shared/key.ts';
import type { TableInfo } from '../tidb/index.ts';
import { decodeBound } from '../tikv/columns/bound.ts';
import type { Leaf } from '../tikv/columns/leaf.ts';
import type { RaftCommand } from '../tikv/command.ts';
import type { PeerStorage, StoreStorage } from '../tikv/index.ts';

/** Visits a row: its values are at index `row` of the columns. */
export type RowVisitor = (columns: readonly Column[], row: number) => void;

/** The rows of a table that one replica of a region holds. */
export interface InspectedRows {
  readonly store: string;
  /** Last entry of the region's log that it has applied. */
  readonly applied: number;
  /** It has applied everything that was committed up to this timestamp. */
  readonly completeTs: number;
  /** Visits the rows that were committed by `readTs`, with the named columns. */
  each(names: readonly string[], readTs: number, visit: RowVisitor): void;
}

/** Rows that the replicas of one region hold; the first has applied the most. */
export interface HeldRegion {
  readonly id: number;
  readonly replicas: readonly [InspectedRows, ...InspectedRows[]];
}

/**
 * A table as it is stored on the disks of the stores, by region in key order. It bypasses PD, the
 * leaders and the coprocessor.
 */
export function heldRows(
  stores: ReadonlyMap<number, StoreStorage>,
  table: TableInfo,
  nameOf: (store: number) => string,
): readonly HeldRegion[] {
  const latest = new Map<string, [Replica, ...Replica[]]>();
  for (const [store, storage] of stores) {
    for (const peer of storage.peers.values()) {
      if (!peer.initialised) continue;
      const replica = new Replica(nameOf(store), storage, peer, table);
      const others = latest.get(peer.region.startKey);
      const newer = others === undefined ? 1 : replica.version - others[0].version;
      if (newer > 0) latest.set(peer.region.startKey, [replica]);
      else if (newer === 0) others?.push(replica);
    }
  }
  const regions: HeldRegion[] = [];
  // A replica that missed a split or a merge overlaps others, and this walk skips it.
  for (let at = latest.get(''); at !== undefined; at = latest.get(at[0].endKey)) {
    const [first, ...others] = at.sort((a, b) => b.applied - a.applied) as typeof at;
    for (const other of others) other.compareWith(first);
    regions.push({ id: first.region, replicas: [first, ...others] });
    if (first.endKey === '') break;
  }
  return regions;
}

class Replica implements InspectedRows {
  completeTs = Number.POSITIVE_INFINITY;

  constructor(
    readonly store: string,
    private readonly storage: StoreStorage,
    private readonly peer: PeerStorage,
    private readonly table: TableInfo,
  ) {}

  get region(): number {
    return this.peer.region.id;
  }

  get version(): number {
    return this.peer.region.epoch.version;
  }

  get endKey(): string {
    return this.peer.region.endKey;
  }

  get applied(): number {
    return this.peer.applied;
  }

  /** A follower may not know yet that the last entries are committed, if no entry follows them. */
  compareWith({ peer: { applied, log } }: Replica): void {
    for (let index = this.applied + 1; index <= applied; index++) {
      const entry = log.at(index);
      this.completeTs = Math.min(this.completeTs, entry === undefined ? 0 : completeBefore(entry));
    }
  }

  each(names: readonly string[], readTs: number, visit: RowVisitor): void {
    const { records, columns, position } = this.table;
    const offsets = names.map((name) => columns.findIndex((column) => column.name === name));
    const { startKey, endKey } = this.peer.region;
    const start = decodeBound(records, startKey);
    const end = decodeBound(records, endKey === '' ? prefixEnd(records.prefix) : endKey);
    this.storage.engine.tree(records).eachLeaf(start, end, (leaf, from, to) => {
      const named = offsets.map((offset) => leaf.columns[position[offset] as number] as Column);
      eachCommitted(leaf, from, to, readTs, (row) => visit(named, row));
    });
  }
}

/** The timestamp up to which a replica that lacks an entry is complete; 0 if that is unknown. */
function completeBefore({ payload }: Entry<RaftCommand>): number {
  let completeTs = Number.POSITIVE_INFINITY;
  if (payload === undefined || payload.kind === 'compact-log') return completeTs;
  if (payload.kind !== 'write') return 0;
  for (const modify of payload.modifies) {
    if (modify.kind !== 'put-write') continue;
    completeTs = Math.min(completeTs, modify.write.commitTs - 1);
  }
  return completeTs;
}

/** A second implementation of Percolator's visibility rule, because the read path may be wrong. */
function eachCommitted(
  leaf: Leaf,
  from: number,
  to: number,
  readTs: number,
  visit: (row: number) => void,
): void {
  const { order } = leaf;
  let settled = false;
  for (let position = from; position < to; position++) {
    if (!leaf.continues(position)) settled = false;
    if (settled || leaf.commitTs(position) > readTs) continue;
    const type = leaf.type(position);
    if (type === WRITE_PUT) visit(order[position] as number);
    settled = type === WRITE_PUT || type === WRITE_DELETE;
  }
}
