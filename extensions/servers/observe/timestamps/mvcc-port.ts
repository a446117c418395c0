import type { RowAddress } from '../../../../checker/timestamps/transaction.ts';
import type { QueryResult } from '../../../../cluster/shared/session.ts';
import type { StoredKey, StoredRecord } from '../../../../rules/server-evidence.ts';
import { httpRequest } from '../../connect/http-request.ts';

const RESPONSE_MS = 5000;
/** Source: kvproto `kvrpcpb.Op`. Go omits a field that is 0. */
const KINDS = ['Put', 'Delete', 'Lock', 'Rollback', 'Insert', 'Pessimistic'];
/** unistore lists the commit of an unchanged row as a rollback. Source: `getExtraMvccInfo`. */
export const AMBIGUOUS = 'Rollback or Lock';
const EMBEDDED_KINDS = KINDS.map((kind) => (kind === 'Rollback' ? AMBIGUOUS : kind));

interface MvccRecord {
  readonly type?: number;
  readonly start_ts: string;
  readonly commit_ts?: string;
}

/** Source: TiDB `helper.MvccKV`. */
interface MvccKey {
  readonly region_id: number;
  readonly value?: {
    readonly info?: { readonly lock?: MvccRecord; readonly writes?: readonly MvccRecord[] };
  };
}

/** The TiDB nodes of a run. */
export interface TidbAccess {
  readonly database: string;
  readonly hasEmbeddedStore: boolean;
  readonly statusAddresses: readonly string[];
  /** Runs statements in a new session, and resolves to the result of the last. */
  query(...statements: readonly string[]): Promise<QueryResult>;
}

/** Reads the versions and the lock of a key from a status port. That resolves no lock. */
export class MvccPort {
  /** By table. A failure clears them, because it may come from a change of partitions. */
  private readonly definitions = new Map<string, string>();
  private failures = 0;

  constructor(private readonly tidb: TidbAccess) {}

  /** The row itself if the table is clustered, or else its entry in the primary index. */
  async byPrimaryKey(row: RowAddress): Promise<StoredKey> {
    const columns = Object.entries(row.primaryKey);
    const query = columns
      .map(([name, value]) => `${name}=${encodeURIComponent(`${value}`)}`)
      .join('&');
    // The key of a unique index does not contain the handle, so any will do.
    if (!(await this.hasClusteredKey(row)))
      return this.get(`PRIMARY of ${nameOf(row)}`, 'index', row, `/PRIMARY/0?${query}`);
    const handle = columns.length === 1 ? `/${columns[0]?.[1]}` : `?${query}`;
    return this.get(nameOf(row), 'key', row, handle);
  }

  /** The row of a nonclustered table, if it exists. */
  async byRowId(row: RowAddress): Promise<StoredKey | undefined> {
    if (await this.hasClusteredKey(row)) return undefined;
    const conditions = Object.entries(row.primaryKey).map(
      ([name, value]) => `${name} = '${value}'`,
    );
    const sql = `SELECT _tidb_rowid FROM ${row.table} WHERE ${conditions.join(' AND ')}`;
    const id = (await this.tidb.query(sql)).rows[0]?.[0];
    return id === undefined ? undefined : this.get(nameOf(row), 'key', row, `/${id}`);
  }

  private async hasClusteredKey(row: RowAddress): Promise<boolean> {
    return !(await this.definitionOf(row)).includes('NONCLUSTERED');
  }

  private async definitionOf({ table }: RowAddress): Promise<string> {
    const definition =
      this.definitions.get(table) ??
      String((await this.tidb.query(`SHOW CREATE TABLE ${table}`)).rows[0]?.[1]);
    this.definitions.set(table, definition);
    return definition;
  }

  /** `bank`, or `bank(p1)`. A case's table is hashed on the last column of its primary key. */
  private async partitionOf(row: RowAddress): Promise<string> {
    const count = /PARTITIONS (\d+)/.exec(await this.definitionOf(row))?.[1];
    if (count === undefined) return row.table;
    // Another number of partitions gives no error, only the wrong one.
    this.definitions.delete(row.table);
    return `${row.table}(p${BigInt(Object.values(row.primaryKey).at(-1) ?? 0) % BigInt(count)})`;
  }

  private async get(
    name: string,
    kind: 'key' | 'index',
    row: RowAddress,
    key: string,
  ): Promise<StoredKey> {
    const path = (await this.partitionOf(row)) + key;
    const { statusAddresses, database, hasEmbeddedStore } = this.tidb;
    const address = statusAddresses[this.failures % statusAddresses.length];
    if (address === undefined) throw new Error('no status port is known; pass --status-address');
    try {
      const url = `http://${address}/mvcc/${kind}/${encodeURIComponent(database)}/${path}`;
      const { isOk, status, body } = await httpRequest(url, RESPONSE_MS);
      if (!isOk) throw new Error(`the status port responded with ${status}`);
      return parseKey(name, body.toString(), hasEmbeddedStore ? EMBEDDED_KINDS : KINDS);
    } catch (error) {
      this.failures++;
      this.definitions.clear();
      throw error;
    }
  }
}

function nameOf({ table, primaryKey }: RowAddress): string {
  return `${table}(${Object.values(primaryKey).join(', ')})`;
}

function parseKey(name: string, json: string, kinds: readonly string[]): StoredKey {
  // Timestamps exceed 2^53. Later versions follow an index entry with that of a temporary index.
  const [key] = [JSON.parse(json.replaceAll(/(_ts":\s*)(\d+)/g, '$1"$2"')) as MvccKey].flat();
  if (key?.value?.info === undefined) throw new Error('the store returned no MVCC information');
  const { lock = [], writes = [] } = key.value.info;
  const records = [lock, writes].flat().map(
    ({ type = 0, start_ts: startTs, commit_ts: commitTs }): StoredRecord => ({
      kind: kinds[type] ?? `type ${type}`,
      startTs,
      ...(commitTs !== undefined && { commitTs }),
    }),
  );
  return { name, region: key.region_id, records, omitted: 0 };
}
