/**
 * The catalog: the tables, and how their rows map to keys and columns.
 *
 * A row is a tuple in the order of the table's columns. Its key in the *record space* is the
 * primary key if that is clustered, otherwise the hidden column `_tidb_rowid`; the other columns
 * are stored as the value. Every other index has its own key space, whose entries point back to the
 * record's key (the *handle*):
 *
 * ```
 *   CREATE TABLE t (a INT, b INT, c INT, PRIMARY KEY (a) CLUSTERED, KEY (b), UNIQUE (c))
 *   records    key (a)       values (b, c)
 *   t.b        key (b, a)    values ()
 *   t.c        key (c, NULL) values (a)      c is NULL: key (NULL, a), so that NULLs never collide
 * ```
 *
 * The schema is one versioned object shared by all TiDB nodes of a cluster, and a change takes
 * effect at once. In TiDB, nodes catch up within a lease and two adjacent versions coexist (F1's
 * protocol); that is not simulated. Definitions are immutable: a change replaces the table's.
 */

import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { KeySpace, Stored } from '../../shared/key.ts';
import type {
  AutoRandom,
  FulltextDefinition,
  Generation,
  MysqlCheck,
  ReferenceAction,
  TableName,
} from '../sql/ast/ast.ts';
import { IdCounters } from './auto-ids.ts';
import { BackfillFence } from './backfill-fence.ts';
import type { SqlType } from './catalog-type.ts';
import { checkName } from './check-name.ts';
import type { Partitioning } from './partitions.ts';
import { DEFAULT_COLLATION } from './resolve-collation.ts';
import { UnsupportedTables } from './unsupported-tables.ts';
import { Views } from './views.ts';

/** Name of the hidden column that is the handle of tables without a clustered key. */
export const ROW_ID = '_tidb_rowid';

/** The value of a column that an INSERT omits. */
export type ColumnDefault =
  | { readonly kind: 'none' }
  /** A decimal also keeps its source text, whose scale may differ from the column's. */
  | { readonly kind: 'value'; readonly value: Stored; readonly text?: string | undefined }
  | { readonly kind: 'now' };

export interface ColumnInfo {
  /** As spelled in the definition. */
  readonly name: string;
  readonly lowerName: string;
  /** Position in the table's tuple. */
  readonly offset: number;
  readonly type: SqlType;
  readonly nullable: boolean;
  readonly defaultValue: ColumnDefault;
  readonly onUpdateNow: boolean;
  /** An INSERT that gives no value gets the next id: AUTO_INCREMENT, or AUTO_RANDOM. */
  readonly autoIncrement: boolean;
  readonly autoRandom?: AutoRandom | undefined;
  /** Rows hold the value of a generated column even if it is VIRTUAL. */
  readonly generated?: Generation | undefined;
  readonly comment: string;
  /** `_tidb_rowid`, which is excluded from `*`. */
  readonly hidden: boolean;
}

/** A secondary index, or a primary key that is not clustered. */
export interface IndexInfo {
  readonly id: number;
  readonly name: string;
  readonly unique: boolean;
  readonly primary: boolean;
  readonly columns: readonly number[];
  readonly space: KeySpace;
  /** Declared prefix length of each column. The index nevertheless stores whole values. */
  readonly prefixes: readonly (number | undefined)[];
  /** The timestamp at which its backfill was complete. */
  readonly filledTs: number;
  /** The key ends with the handle: always in a non-unique index, and for NULLs in a unique one. */
  readonly handleInKey: boolean;
  readonly comment: string;
}

/** A foreign key, stored with the child table. */
export interface ForeignKey {
  readonly name: string;
  readonly columns: readonly number[];
  /** The referenced table, which need not exist. */
  readonly database: string;
  readonly table: string;
  /** Names of that table's columns, in the same order. */
  readonly referenced: readonly string[];
  readonly onDelete: ReferenceAction | undefined;
  readonly onUpdate: ReferenceAction | undefined;
}

export type CheckConstraint = MysqlCheck & { readonly name: string };

/** It has no entries, because a search is refused. */
export type FulltextKey = FulltextDefinition & { readonly name: string };

export interface TableInfo {
  readonly id: number;
  readonly database: string;
  readonly name: string;
  /** All columns; a hidden row id comes last. */
  readonly columns: readonly ColumnInfo[];
  /** Offsets of the columns that make the record's key. */
  readonly handle: readonly number[];
  /** Offsets of the columns stored as values, in order; may include handle columns. */
  readonly stored: readonly number[];
  /** Position of each column among key values followed by stored values. */
  readonly position: readonly number[];
  /** False: the handle is `_tidb_rowid`. */
  readonly clustered: boolean;
  readonly records: KeySpace;
  /** Name of a key in errors: `k`, or `t.k` (from v6). */
  readonly keyNames: 'alone' | 'with-table';
  readonly indexes: readonly IndexInfo[];
  readonly foreignKeys: readonly ForeignKey[];
  /** These two only with MySQL's behaviour. */
  readonly checks?: readonly CheckConstraint[];
  readonly fulltextKeys?: readonly FulltextKey[];
  readonly partitioning?: Partitioning;
  /** Number of foreign keys ever created, used to generate names. */
  readonly foreignKeyCount: number;
  /** The timestamp from which it has all its rows; above 0 after ALTER TABLE rewrote them. */
  readonly filledTs: number;
  /** Ids of indexes are never used twice. */
  readonly nextIndexId: number;
  /** Id of the first index that is listed after a clustered primary key. */
  readonly primaryBefore: number;
  readonly comment: string;
  /** Default collation of its string columns. */
  readonly collation: string;
  /** The id of its auto id counter. A rewritten table keeps the original's. */
  readonly autoIdKey: number;
  /** AUTO_ID_CACHE, or 0. */
  readonly idCache: number;
  readonly autoColumn: number | undefined;
}

/** Finds a column by name, ignoring case. */
export function columnNamed({ columns }: TableInfo, name: string): ColumnInfo | undefined {
  const lower = name.toLowerCase();
  return columns.find(({ lowerName }) => lowerName === lower);
}

export function typeAt(table: TableInfo, offset: number): SqlType {
  return (table.columns[offset] as ColumnInfo).type;
}

export function columnsAt(table: Pick<TableInfo, 'columns'>, at: readonly number[]): ColumnInfo[] {
  return at.map((offset) => table.columns[offset] as ColumnInfo);
}

export function typesAt(table: Pick<TableInfo, 'columns'>, at: readonly number[]): SqlType[] {
  return columnsAt(table, at).map(({ type }) => type);
}

export function indexNamed({ indexes }: TableInfo, name: string): IndexInfo | undefined {
  return indexes.find((index) => index.name.toLowerCase() === name.toLowerCase());
}

/** Like `indexNamed`, but throws 1176 if there is none. */
export function existingIndex(table: TableInfo, name: string): IndexInfo {
  const found = indexNamed(table, name);
  if (found !== undefined) return found;
  throw new SqlError(ER.KEY_DOES_NOT_EXITS, `Key '${name}' doesn't exist in table '${table.name}'`);
}

/** Whether the handle is a single integer: a column, or the row id. */
export function hasIntHandle({ columns, handle }: Pick<TableInfo, 'columns' | 'handle'>): boolean {
  return handle.length === 1 && columns[handle[0] as number]?.type.kind === 'int';
}

/** Offsets of the primary key's columns; none without one. */
export function primaryKey({ clustered, handle, indexes }: TableInfo): readonly number[] {
  return clustered ? handle : (indexes.find(({ primary }) => primary)?.columns ?? []);
}

/** The database of a table name, by default the session's. Throws 1046. */
export function databaseOf(session: { readonly database: string }, name: TableName): string {
  const database = name.schema ?? session.database;
  if (database === '') throw new SqlError(ER.NO_DB_ERROR, 'No database selected');
  return database;
}

/** A table's columns without the hidden row id. */
export function visibleColumns(table: TableInfo): readonly ColumnInfo[] {
  return table.clustered ? table.columns : table.columns.slice(0, -1);
}

/** A read-only database; the catalog knows only its name. */
const INFORMATION_SCHEMA = 'INFORMATION_SCHEMA';

/** Throws 1142 for a system table, which is read-only. */
export function checkChangeable(command: string, database: string, name: string): void {
  if (database.toUpperCase() !== INFORMATION_SCHEMA) return;
  throw new SqlError(
    ER.TABLEACCESS_DENIED_ERROR,
    `${command} command denied to user 'root'@'%' for table '${name}'`,
  );
}

/** The schema of one cluster; see the comment at the top of this file. */
export class SchemaStore {
  private readonly databases = new Map<string, Map<string, TableInfo>>();
  /** Database names in their original case, by lower-case name. */
  private readonly originalNames = new Map<string, string>();
  private readonly collations = new Map<string, string>();
  private currentVersion = 1;
  readonly ids = new IdCounters();
  readonly unsupported = new UnsupportedTables();
  readonly views = new Views();
  /** Ids of tables that were rewritten or truncated. */
  readonly retired = new Set<number>();
  readonly fence = new BackfillFence();
  /** The latest version with an index that has been dropped since. */
  droppedIndexVersion = 0;

  /** @param collation of the databases that exist from the start */
  constructor(private readonly collation = DEFAULT_COLLATION) {
    for (const name of ['mysql', 'test']) this.databases.set(name, new Map());
  }

  /** Incremented by every change; cached plans compare it. */
  get version(): number {
    return this.currentVersion;
  }

  /** Names of all databases: INFORMATION_SCHEMA, then the others sorted. */
  databaseNames(): string[] {
    const names = [...this.databases.keys()].map((name) => this.originalNames.get(name) ?? name);
    return [INFORMATION_SCHEMA, ...names.sort((a, b) => (a < b ? -1 : 1))];
  }

  hasDatabase(name: string): boolean {
    const lower = name.toLowerCase();
    return this.databases.has(lower) || name.toUpperCase() === INFORMATION_SCHEMA;
  }

  /** A database's name in its original case. Throws 1049. */
  nameOf(database: string): string {
    if (!this.hasDatabase(database))
      throw new SqlError(ER.BAD_DB_ERROR, `Unknown database '${database}'`);
    return this.originalNames.get(database.toLowerCase()) ?? database;
  }

  /** The default collation of a database. */
  collationOf(database: string): string {
    return this.collations.get(database.toLowerCase()) ?? this.collation;
  }

  /** Adds a database. Throws 1007 when there is one of that name. */
  createDatabase(name: string, collation: string): void {
    checkAccess(name);
    checkName('database', name);
    if (this.hasDatabase(name)) {
      throw new SqlError(ER.DB_CREATE_EXISTS, `Can't create database '${name}'; database exists`);
    }
    this.databases.set(name.toLowerCase(), new Map());
    this.originalNames.set(name.toLowerCase(), name);
    this.collations.set(name.toLowerCase(), collation);
    this.currentVersion++;
  }

  /** Removes a database with its tables. Throws 1008 when there is none. */
  dropDatabase(name: string): void {
    checkAccess(name);
    if (!this.databases.delete(name.toLowerCase())) {
      throw new SqlError(
        ER.DB_DROP_EXISTS,
        `Can't drop database '${name}'; database doesn't exist`,
      );
    }
    this.unsupported.forgetAll(name);
    for (const view of this.views.of(name)) this.views.drop(view);
    this.currentVersion++;
  }

  /** Tables of a database by name. Throws 1049. */
  tablesOf(database: string): readonly TableInfo[] {
    if (database.toUpperCase() === INFORMATION_SCHEMA) return [];
    const tables = [...this.tables(database).values()];
    return tables.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  allTables(): TableInfo[] {
    return this.databaseNames().flatMap((database) => this.tablesOf(database));
  }

  /** The table if it exists; a database that does not exist has none. */
  find(database: string, name: string): TableInfo | undefined {
    return this.databases.get(database.toLowerCase())?.get(name.toLowerCase());
  }

  /** Finds a table. Throws 1146, or 1235 if it would exist in TiDB. */
  table(database: string, name: string): TableInfo {
    const found = this.find(database, name);
    if (found === undefined) {
      const missing = new SqlError(ER.NO_SUCH_TABLE, `Table '${database}.${name}' doesn't exist`);
      throw (
        this.views.errorFor(database, name) ?? this.unsupported.errorFor(database, name) ?? missing
      );
    }
    return found;
  }

  /** Adds or replaces a table. Throws 1049. */
  put(table: TableInfo): void {
    const before = this.find(table.database, table.name)?.indexes.length ?? 0;
    if (table.indexes.length < before) this.droppedIndexVersion = this.currentVersion;
    this.tables(table.database).set(table.name.toLowerCase(), table);
    this.unsupported.forget(table.database, table.name);
    this.currentVersion++;
  }

  /** Prevents open transactions from committing their writes to this table. */
  retire({ id }: TableInfo): void {
    this.retired.add(id);
    this.currentVersion++;
  }

  drop(table: TableInfo): void {
    this.tables(table.database).delete(table.name.toLowerCase());
    this.currentVersion++;
  }

  /** Invalidates cached plans after ANALYZE. */
  statisticsChanged(): void {
    this.currentVersion++;
  }

  private tables(database: string): Map<string, TableInfo> {
    const tables = this.databases.get(database.toLowerCase());
    if (tables === undefined) throw new SqlError(ER.BAD_DB_ERROR, `Unknown database '${database}'`);
    return tables;
  }
}

/** Throws 1044 for INFORMATION_SCHEMA, which cannot be created or dropped. */
function checkAccess(name: string): void {
  if (name.toUpperCase() !== INFORMATION_SCHEMA) return;
  throw new SqlError(
    ER.DBACCESS_DENIED_ERROR,
    `Access denied for user 'root'@'%' to database '${name}'`,
  );
}
