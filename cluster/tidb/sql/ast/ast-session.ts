import type { Statement } from './ast.ts';
import type { Expression, Tagged, VariableScope } from './ast-expression.ts';
import type { TableName } from './ast-query.ts';

/** One assignment of SET. A bare word such as ON is a column reference; DEFAULT is `default`. */
export type VariableSetting =
  | {
      readonly target: 'system';
      readonly scope: VariableScope | undefined;
      readonly name: string;
      readonly value: Expression;
    }
  | { readonly target: 'user'; readonly name: string; readonly value: Expression };

/** The isolation levels of SQL-92. TiDB runs the last two as snapshot isolation. */
export type IsolationLevel =
  | 'READ-UNCOMMITTED'
  | 'READ-COMMITTED'
  | 'REPEATABLE-READ'
  | 'SERIALIZABLE';

export type ShowSubject =
  | 'variables'
  | 'status'
  | 'warnings'
  | 'errors'
  | 'warning-count'
  | 'error-count'
  | 'tables'
  | 'table-status'
  | 'open-tables'
  | 'triggers'
  | 'events'
  | 'routine-status'
  | 'plugins'
  | 'grants'
  | 'databases'
  | 'create-table'
  | 'create-database'
  | 'create-missing-database'
  | 'processlist'
  | 'config'
  | 'index'
  | 'columns'
  | 'engines'
  | 'charset'
  | 'collation'
  | 'table-regions'
  | 'stats-meta'
  | 'stats-healthy'
  | 'stats-histograms'
  | 'stats-buckets'
  | 'analyze-status';

/** Statements about sessions, variables, transactions and the server, by kind. */
export type SessionStatements = Tagged<{
  use: { database: string };
  /** BEGIN [PESSIMISTIC|OPTIMISTIC] and START TRANSACTION …. */
  begin: {
    /** Undefined means `tidb_txn_mode`. */
    mode: 'pessimistic' | 'optimistic' | undefined;
    readOnly: boolean;
    /** WITH CONSISTENT SNAPSHOT: the start timestamp is fetched now. */
    consistentSnapshot: boolean;
    /** START TRANSACTION READ ONLY AS OF TIMESTAMP …. */
    asOf: Expression | undefined;
  };
  commit: object;
  rollback: object;
  /** SET a = 1, GLOBAL b = 2, @c = 3. */
  'set-variables': { settings: readonly VariableSetting[] };
  /** SET NAMES charset [COLLATE collation]; undefined charset is DEFAULT. */
  'set-names': {
    /** SET NAMES; false: SET CHARACTER SET. */
    names: boolean;
    charset: string | undefined;
    collation: string | undefined;
  };
  /** SET [SESSION|GLOBAL] TRANSACTION …; undefined scope is the next transaction only. */
  'set-transaction': {
    scope: VariableScope | undefined;
    isolation: IsolationLevel | undefined;
    readOnly: boolean | undefined;
  };
  show: {
    subject: ShowSubject;
    full: boolean;
    scope: VariableScope | undefined;
    /** Table of CREATE TABLE, INDEX, COLUMNS, TABLE … REGIONS. */
    table: TableName | undefined;
    /** Database of SHOW TABLES FROM and the like, and of SHOW CREATE DATABASE. */
    database: string | undefined;
    like: string | undefined;
    /** For `LIKE ?`, the index of the parameter. */
    likeMarker: number | undefined;
    where: Expression | undefined;
  };
  /** EXPLAIN [ANALYZE] [FORMAT = …] statement; DESC and DESCRIBE are the same. */
  explain: {
    analyze: boolean;
    /** In lower case; `row` by default. */
    format: string;
    statement: Statement;
  };
  /** EXPLAIN [FORMAT = …] FOR CONNECTION id. */
  'explain-connection': { format: string; connection: Expression };
  /** SET CONFIG tikv log.level = 'info'. */
  'set-config': {
    /** A kind of node, or the address of one. */
    target: string;
    name: string;
    value: Expression;
  };
  /** PREPARE name FROM 'text' | @variable. */
  prepare: {
    name: string;
    source:
      | { readonly kind: 'text'; readonly text: string }
      | { readonly kind: 'user-variable'; readonly name: string };
  };
  /** EXECUTE name [USING @a, @b]. */
  execute: {
    name: string;
    /** Names of user variables. */
    using: readonly string[];
  };
  /** DEALLOCATE PREPARE name. */
  deallocate: { name: string };
  /** KILL [TIDB] [CONNECTION|QUERY] id. */
  kill: {
    /** KILL TIDB: the id belongs to the node that received the statement. */
    tidb: boolean;
    target: 'connection' | 'query';
    connection: Expression;
  };
  'admin-check-table': { tables: readonly TableName[] };
  'analyze-table': {
    tables: readonly TableName[];
    /** ALL COLUMNS, which overrides `tidb_analyze_column_options`. */
    allColumns: boolean;
  };
  /** SPLIT TABLE t [INDEX i] BETWEEN (…) AND (…) REGIONS n | BY (…), (…). */
  'split-table': {
    table: TableName;
    index: string | undefined;
    split:
      | {
          readonly by: 'range';
          readonly low: readonly Expression[];
          readonly high: readonly Expression[];
          readonly regions: number;
        }
      | { readonly by: 'points'; readonly points: readonly (readonly Expression[])[] };
  };
  /** SAVEPOINT name, ROLLBACK TO name, RELEASE SAVEPOINT name. */
  savepoint: { action: 'set' | 'rollback' | 'release'; name: string };
  /** LOCK TABLES t READ, …; UNLOCK TABLES has no tables. */
  'lock-tables': {
    tables: readonly { readonly table: TableName; readonly mode: 'READ' | 'WRITE' }[];
  };
  /** FLUSH PRIVILEGES, TABLES, STATUS, …: the words after FLUSH, in upper case. */
  flush: { subject: string };
}>;

export type SessionStatement = SessionStatements[keyof SessionStatements];

export type Begin = SessionStatements['begin'];
export type SetVariables = SessionStatements['set-variables'];
export type SetNames = SessionStatements['set-names'];
export type SetTransaction = SessionStatements['set-transaction'];
export type Show = SessionStatements['show'];
export type Explain = SessionStatements['explain'];
export type SetConfig = SessionStatements['set-config'];
export type Prepare = SessionStatements['prepare'];
export type Execute = SessionStatements['execute'];
export type Deallocate = SessionStatements['deallocate'];
export type AnalyzeTable = SessionStatements['analyze-table'];
export type SplitTable = SessionStatements['split-table'];
export type Savepoint = SessionStatements['savepoint'];
