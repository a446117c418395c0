/**
 * The catalog: which tables there are and how their rows become keys and columns.
 *
 * A row is a tuple in the order of the table's columns. Its key in the *record space* is made of
 * the primary key when that is clustered, else of a hidden column `_tidb_rowid`; the other columns
 * are the values stored there. Each other index is a space of its own, whose entries lead back to
 * the record's key (the *handle*):
 *
 * ```
 *   CREATE TABLE t (a INT, b INT, c INT, PRIMARY KEY (a) CLUSTERED, KEY (b), UNIQUE (c))
 *   records    key (a)       values (b, c)
 *   t.b        key (b, a)    values ()
 *   t.c        key (c, NULL) values (a)      c is NULL: key (NULL, a), so that NULLs never collide
 * ```
 *
 * The schema is one versioned object that all TiDB nodes of a cluster share, and a change takes
 * effect at once. The real thing keeps it in PD's etcd, and nodes follow within a lease, two
 * neighbouring versions living side by side (F1's protocol); that is left out. Definitions are
 * immutable: a change replaces a table's.
 */
import { SqlError } from '../../shared/errors.ts';
import type { KeySpace, Stored } from '../../shared/key.ts';
import type { ReferenceAction, TableName } from '../sql/ast/ast.ts';
import { IdCounters } from './auto-ids.ts';
import type { SqlType } from './catalog-type.ts';
import { checkName } from './check-name.ts';
import { LeftOut } from './left-out.ts';
import { STANDARD_ORDER } from './text-order.ts';

/** Name of the hidden column that is the handle of tables without a clustered key. */
export const ROW_ID = '_tidb_rowid';

/** Value of a column that an INSERT does not mention. */
export type ColumnDefault =
  | { readonly kind: 'none' }
  /** Of a decimal also the text, which may have more or fewer digits than the column. */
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
  readonly autoIncrement: boolean;
  readonly comment: string;
  /** `_tidb_rowid`: there, but not part of `*`. */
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
  /** How many characters of a column the definition names; the index holds all of them. */
  readonly prefixes: readonly (number | undefined)[];
  /** Timestamp from which on it has the entries of all rows. */
  readonly filledTs: number;
  /** The key ends with the handle: always without UNIQUE, and for entries with a NULL otherwise. */
  readonly handleInKey: boolean;
  readonly comment: string;
}

/** A foreign key, kept with the table whose rows refer to others. */
export interface ForeignKey {
  readonly name: string;
  readonly columns: readonly number[];
  /** The table that it leads to; there may be none of that name. */
  readonly database: string;
  readonly table: string;
  /** Names of that table's columns, in the same order. */
  readonly referenced: readonly string[];
  readonly onDelete: ReferenceAction | undefined;
  readonly onUpdate: ReferenceAction | undefined;
}

export interface TableInfo {
  readonly id: number;
  readonly database: string;
  readonly name: string;
  /** All columns; a hidden row id comes last. */
  readonly columns: readonly ColumnInfo[];
  /** Offsets of the columns that make the record's key. */
  readonly handle: readonly number[];
  /** Offsets of the columns stored as values, in order: some of the handle's among them. */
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
  /** How many it has had: names are made of the number. */
  readonly foreignKeyCount: number;
  /** Timestamp from which on it has all its rows: later than 0 where ALTER TABLE moved them. */
  readonly filledTs: number;
  /** Ids of indexes are never used twice. */
  readonly nextIndexId: number;
  /** Id of the first index that is listed behind a clustered primary key. */
  readonly primaryBefore: number;
  readonly comment: string;
  /** Of texts whose column does not say. */
  readonly collation: string;
  /** The id under which its numbers are counted: that of the table it was made from, if any. */
  readonly countsAs: number;
  /** AUTO_ID_CACHE, or 0. */
  readonly idCache: number;
  readonly autoColumn: number | undefined;
}

/** A column by its name, whatever its letters. */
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

/** The same of one that must be there. Throws 1176. */
export function existingIndex(table: TableInfo, name: string): IndexInfo {
  const found = indexNamed(table, name);
  if (found !== undefined) return found;
  throw new SqlError(1176, `Key '${name}' doesn't exist in table '${table.name}'`);
}

/** Records are known by one number: a column of the table, or a row id. */
export function isNumbered({ columns, handle }: Pick<TableInfo, 'columns' | 'handle'>): boolean {
  return handle.length === 1 && columns[handle[0] as number]?.type.kind === 'int';
}

/** Offsets of the primary key's columns; none without one. */
export function primaryKey({ clustered, handle, indexes }: TableInfo): readonly number[] {
  return clustered ? handle : (indexes.find(({ primary }) => primary)?.columns ?? []);
}

/** The database that a name means. Throws 1046. */
export function databaseOf(session: { readonly database: string }, name: TableName): string {
  const database = name.schema ?? session.database;
  if (database === '') throw new SqlError(1046, 'No database selected');
  return database;
}

/** A table's columns that people see. */
export function visibleColumns(table: TableInfo): readonly ColumnInfo[] {
  return table.clustered ? table.columns : table.columns.slice(0, -1);
}

/** A database in which no table can be made; the catalog knows its name only. */
const INFORMATION_SCHEMA = 'INFORMATION_SCHEMA';

/** Throws 1142 for a table of the system, which may not be changed. */
export function checkChangeable(command: string, database: string, name: string): void {
  if (database.toUpperCase() !== INFORMATION_SCHEMA) return;
  throw new SqlError(1142, `${command} command denied to user 'root'@'%' for table '${name}'`);
}

/** The schema of one cluster; see the essay above. */
export class SchemaStore {
  private readonly databases = new Map<string, Map<string, TableInfo>>();
  /** As CREATE DATABASE has spelled them, by the same names in lower case. */
  private readonly spelled = new Map<string, string>();
  private readonly collations = new Map<string, string>();
  private currentVersion = 1;
  readonly ids = new IdCounters();
  readonly leftOut = new LeftOut();
  /** Ids of tables whose rows have moved. */
  readonly retired = new Set<number>();

  constructor() {
    for (const name of ['mysql', 'test']) this.databases.set(name, new Map());
  }

  /** Grows with every change; cached plans ask for it. */
  get version(): number {
    return this.currentVersion;
  }

  /** Names of all databases, sorted behind that of the system. */
  databaseNames(): string[] {
    const names = [...this.databases.keys()].map((name) => this.spelled.get(name) ?? name);
    return [INFORMATION_SCHEMA, ...names.sort((a, b) => (a < b ? -1 : 1))];
  }

  hasDatabase(name: string): boolean {
    const lower = name.toLowerCase();
    return this.databases.has(lower) || name.toUpperCase() === INFORMATION_SCHEMA;
  }

  /** A database as CREATE has spelled it. Throws 1049. */
  nameOf(database: string): string {
    if (!this.hasDatabase(database)) throw new SqlError(1049, `Unknown database '${database}'`);
    return this.spelled.get(database.toLowerCase()) ?? database;
  }

  /** Collation of texts whose table does not say. */
  collationOf(database: string): string {
    return this.collations.get(database.toLowerCase()) ?? STANDARD_ORDER;
  }

  /** Adds a database. Throws 1007 when there is one of that name. */
  createDatabase(name: string, collation: string): void {
    checkAccess(name);
    checkName('database', name);
    if (this.hasDatabase(name)) {
      throw new SqlError(1007, `Can't create database '${name}'; database exists`);
    }
    this.databases.set(name.toLowerCase(), new Map());
    this.spelled.set(name.toLowerCase(), name);
    this.collations.set(name.toLowerCase(), collation);
    this.currentVersion++;
  }

  /** Removes a database with its tables. Throws 1008 when there is none. */
  dropDatabase(name: string): void {
    checkAccess(name);
    if (!this.databases.delete(name.toLowerCase())) {
      throw new SqlError(1008, `Can't drop database '${name}'; database doesn't exist`);
    }
    this.leftOut.forgetAll(name);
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

  /** The table. Throws 1146, and 1235 for one that TiDB would have. */
  table(database: string, name: string): TableInfo {
    const found = this.find(database, name);
    if (found === undefined) {
      const missing = new SqlError(1146, `Table '${database}.${name}' doesn't exist`);
      throw this.leftOut.refusal(database, name) ?? missing;
    }
    return found;
  }

  /** Adds or replaces a table. Throws 1049. */
  put(table: TableInfo): void {
    this.tables(table.database).set(table.name.toLowerCase(), table);
    this.leftOut.forget(table.database, table.name);
    this.currentVersion++;
  }

  /** Changes already made to this table's rows can no longer be committed. */
  retire({ id }: TableInfo): void {
    this.retired.add(id);
    this.currentVersion++;
  }

  drop(table: TableInfo): void {
    this.tables(table.database).delete(table.name.toLowerCase());
    this.currentVersion++;
  }

  /** Tables are as they were, but plans may differ now. */
  statisticsChanged(): void {
    this.currentVersion++;
  }

  private tables(database: string): Map<string, TableInfo> {
    const tables = this.databases.get(database.toLowerCase());
    if (tables === undefined) throw new SqlError(1049, `Unknown database '${database}'`);
    return tables;
  }
}

/** Throws 1044 for the server's own database, which can be neither made nor dropped. */
function checkAccess(name: string): void {
  if (name.toUpperCase() !== INFORMATION_SCHEMA) return;
  throw new SqlError(1044, `Access denied for user 'root'@'%' to database '${name}'`);
}
