import type { DataType, Expression, Tagged } from './ast-expression.ts';
import type { TableName } from './ast-query.ts';

/** A column of CREATE TABLE or ALTER TABLE … ADD COLUMN. */
export interface ColumnDefinition {
  readonly name: string;
  readonly type: DataType;
  /** Undefined when neither NULL nor NOT NULL was written. */
  readonly nullable: boolean | undefined;
  readonly defaultValue: Expression | undefined;
  readonly onUpdate: Expression | undefined;
  readonly autoIncrement: boolean;
  readonly autoRandom: AutoRandom | undefined;
  readonly generated: Generation | undefined;
  /** An inline REFERENCES clause, which TiDB parses and ignores, as MySQL 8 does. */
  readonly references: ReferenceClause | undefined;
  readonly primaryKey: boolean;
  /** CLUSTERED or NONCLUSTERED after PRIMARY KEY; undefined without either. */
  readonly clustered: boolean | undefined;
  readonly unique: boolean;
  readonly comment: string | undefined;
  readonly check: Expression | undefined;
}

/** `AUTO_RANDOM(shardBits, rangeBits)`: of an id's `rangeBits`, the highest are random. */
export interface AutoRandom {
  readonly shardBits: number;
  readonly rangeBits: number;
}

/** `GENERATED ALWAYS AS (expression) VIRTUAL|STORED`. */
export interface Generation {
  readonly expression: Expression;
  /** The expression as SHOW CREATE TABLE prints it. */
  readonly text: string;
  readonly stored: boolean;
}

/** One part of an index: a column, with a prefix length for strings. */
export interface IndexPart {
  readonly column: string;
  readonly length: number | undefined;
  readonly descending: boolean;
}

/** A table-level key, or the key of CREATE INDEX. */
export interface IndexDefinition {
  readonly type: 'primary' | 'unique' | 'index';
  readonly name: string | undefined;
  readonly parts: readonly IndexPart[];
  /** Primary keys only; undefined if not specified. */
  readonly clustered: boolean | undefined;
  readonly comment: string | undefined;
}

/** The action on child rows when their parent row is deleted or its key is updated. */
export type ReferenceAction = 'RESTRICT' | 'CASCADE' | 'SET NULL' | 'NO ACTION' | 'SET DEFAULT';

/** `FOREIGN KEY (a) REFERENCES …`. */
export interface ForeignKeyDefinition extends ReferenceClause {
  readonly type: 'foreign';
  readonly name: string | undefined;
  readonly columns: readonly string[];
}

/** `REFERENCES t (b) ON DELETE … ON UPDATE …`. */
export interface ReferenceClause {
  readonly table: TableName;
  readonly referenced: readonly string[];
  readonly onDelete: ReferenceAction | undefined;
  readonly onUpdate: ReferenceAction | undefined;
}

export interface CheckDefinition {
  readonly type: 'check';
  readonly condition: Expression;
}

/** A CHECK constraint in MySQL's dialect, of a table or of a column. */
export interface MysqlCheck extends CheckDefinition {
  readonly name: string | undefined;
  /** The condition as written. */
  readonly text: string;
  readonly enforced: boolean;
}

export interface FulltextDefinition {
  readonly type: 'fulltext';
  readonly name: string | undefined;
  readonly columns: readonly string[];
}

/** What a statement adds to a table only in MySQL's dialect, in the order written. */
export type MysqlElement = MysqlCheck | FulltextDefinition;

/** `name = value` after a table or database definition; the name is in upper case. */
export interface DefinitionOption {
  readonly name: string;
  readonly value: string;
}

/** `PARTITION name VALUES LESS THAN (…)`; undefined is MAXVALUE. */
export interface RangeDefinition {
  readonly name: string;
  readonly lessThan: readonly (Expression | undefined)[];
}

/** `PARTITION BY …`. */
export type PartitionClause = { readonly columns: readonly string[] } & (
  | { readonly method: 'HASH'; readonly count: number }
  | { readonly method: 'RANGE' | 'RANGE COLUMNS'; readonly ranges: readonly RangeDefinition[] }
);

/** Position of a new column; last by default. */
export type ColumnPosition =
  | { readonly place: 'last' }
  | { readonly place: 'first' }
  | { readonly place: 'after'; readonly column: string };

export type TableChange =
  | {
      readonly change: 'add-column';
      readonly column: ColumnDefinition;
      readonly position: ColumnPosition;
    }
  | { readonly change: 'drop-column'; readonly name: string }
  | {
      readonly change: 'modify-column';
      readonly from: string;
      readonly column: ColumnDefinition;
      /** `last` means that the column keeps its position. */
      readonly position: ColumnPosition;
    }
  | { readonly change: 'add-index'; readonly index: IndexDefinition }
  | { readonly change: 'add-foreign-key'; readonly key: ForeignKeyDefinition }
  | { readonly change: 'add-check'; readonly check: CheckDefinition }
  | {
      readonly change: 'drop-index' | 'drop-foreign-key' | 'drop-check';
      readonly name: string;
    }
  | { readonly change: 'drop-primary-key' }
  | { readonly change: 'rename-table'; readonly to: TableName }
  | {
      readonly change: 'rename-column' | 'rename-index';
      readonly from: string;
      readonly to: string;
    }
  /** ALTER COLUMN … SET DEFAULT, or DROP DEFAULT. */
  | {
      readonly change: 'set-default';
      readonly name: string;
      readonly value: Expression | undefined;
    }
  | { readonly change: 'set-options'; readonly options: readonly DefinitionOption[] }
  /** ENABLE KEYS and DISABLE KEYS, which have no effect. */
  | { readonly change: 'switch-keys'; readonly on: boolean }
  | { readonly change: 'set-tiflash-replica'; readonly count: number };

/** DDL statements by kind. */
export type SchemaStatements = Tagged<{
  'create-table': {
    table: TableName;
    ifNotExists: boolean;
    columns: readonly ColumnDefinition[];
    indexes: readonly IndexDefinition[];
    foreignKeys: readonly ForeignKeyDefinition[];
    checks: readonly CheckDefinition[];
    options: readonly DefinitionOption[];
    partitions: PartitionClause | undefined;
    /** Set for CREATE TABLE t LIKE other; columns and indexes are then empty. */
    like: TableName | undefined;
    mysql?: readonly MysqlElement[];
  };
  'drop-table': { ifExists: boolean; tables: readonly TableName[] };
  'truncate-table': { table: TableName };
  'create-index': { ifNotExists: boolean; table: TableName; index: IndexDefinition };
  'drop-index': { ifExists: boolean; table: TableName; name: string };
  'alter-table': {
    table: TableName;
    changes: readonly TableChange[];
    mysql?: readonly MysqlElement[];
  };
  'create-view': { view: TableName; replaces: boolean; query: string };
  'drop-view': { ifExists: boolean; views: readonly TableName[] };
  'rename-tables': { tables: readonly { readonly from: TableName; readonly to: TableName }[] };
  'create-database': { ifNotExists: boolean; name: string; options: readonly DefinitionOption[] };
  'drop-database': { ifExists: boolean; name: string };
}>;

export type SchemaStatement = SchemaStatements[keyof SchemaStatements];

export type CreateTable = SchemaStatements['create-table'];
export type DropTable = SchemaStatements['drop-table'];
export type AlterTable = SchemaStatements['alter-table'];
export type RenameTables = SchemaStatements['rename-tables'];
