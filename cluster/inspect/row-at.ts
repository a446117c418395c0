import { existsAt } from '../mvcc/index.ts';
import type { Key, Stored } from '../shared/key.ts';
import { type TableInfo, visibleColumns } from '../tidb/index.ts';
import { fromStored, valueText } from '../tidb/language.ts';
import type { PeerStorage, StoreStorage } from '../tikv/index.ts';

/** A row as one replica holds it. */
export interface ReplicaOfRow {
  readonly store: number;
  /** `amount=5, balance=7`, without columns that hold NULL; empty if there is no such row. */
  readonly row: string;
  /** The transaction that wrote this version or deleted the row; absent if none did. */
  readonly writer?: { readonly startTs: number; readonly commitTs: number };
}

/** A row as a read at `readTs` must see it, from the most up-to-date replicas, which must agree. */
export function rowAt(
  stores: ReadonlyMap<number, StoreStorage>,
  table: TableInfo,
  key: Key,
  readTs: number,
): ReplicaOfRow[] {
  const replicas = [...stores].flatMap(([store, { engine, peers }]) =>
    [...peers.values()].filter((peer) => holds(peer, key)).map((peer) => ({ store, engine, peer })),
  );
  const age = ({ peer }: { readonly peer: PeerStorage }): number[] => [
    peer.region.epoch.version,
    peer.applied,
  ];
  const newest = replicas.map(age).sort(([a = 0, b = 0], [c = 0, d = 0]) => c - a || d - b)[0];
  return replicas
    .filter((replica) => String(age(replica)) === String(newest))
    .map(({ store, engine }) => {
      const cursor = engine.writes(key, readTs);
      const stored = existsAt(cursor) ? cursor.value() : undefined;
      const row = stored === undefined ? '' : rowText(table, [...key.values, ...stored]);
      if (!cursor.valid) return { store, row };
      return { store, row, writer: { startTs: cursor.startTs, commitTs: cursor.commitTs } };
    });
}

function holds({ initialised, region: { startKey, endKey } }: PeerStorage, key: Key): boolean {
  return initialised && startKey <= key.encoded && (endKey === '' || key.encoded < endKey);
}

function rowText(table: TableInfo, values: readonly Stored[]): string {
  const columns = visibleColumns(table).flatMap((column) => {
    const offset = table.columns.indexOf(column);
    const value = fromStored(values[table.position[offset] as number] ?? null, column.type);
    return value === null ? [] : [`${column.name}=${valueText(value, column.type)}`];
  });
  return columns.join(', ');
}
