import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { type KeySpace, keySpace } from '../../shared/key.ts';
import type { Profile } from '../../shared/profiles.ts';
import type {
  ColumnDefinition,
  CreateTable,
  DefinitionOption,
  Expression,
  IndexDefinition,
} from '../sql/ast/ast.ts';
import { checkAutoRandom, checkAutoRandomKey } from './auto-random.ts';
import {
  type ColumnDefault,
  type ColumnInfo,
  columnsAt,
  type ForeignKey,
  hasIntHandle,
  type IndexInfo,
  indexNamed,
  ROW_ID,
  type TableInfo,
  typesAt,
} from './catalog.ts';
import { isWholeInKey } from './catalog-keys.ts';
import { BIGINT, type SqlType, storageKind, typeOf } from './catalog-type.ts';
import { checkColumn, prefixesOf } from './check-column.ts';
import { checkComment, checkDistinct, checkName } from './check-name.ts';
import { isIndexed, withForeignKey } from './foreign-keys.ts';
import { checkGeneration, checkSources, unsupportedOnGenerated } from './generated-columns.ts';
import { collationClauses, resolveCollation, withCollation } from './resolve-collation.ts';

/** The context needed to build a table. */
export interface TableContext {
  readonly database: string;
  readonly profile: Profile;
  /** Default collation of string columns. */
  readonly collation: string;
  /** `tidb_enable_clustered_index`: which primary keys are clustered by default. */
  readonly clusteredIndex: 'OFF' | 'ON' | 'INT_ONLY';
  /** Converts a DEFAULT to its stored form. Throws 1067 if it is invalid. */
  defaultOf(column: string, type: SqlType, value: Expression): ColumnDefault;
}

/** Maximum columns and indexes of a table. */
const MAX_COLUMNS = 1017;
const MAX_INDEXES = 64;

/** Builds a table from its definition. Throws 1060, 1061, 1063, 1068, 1072, 1075, 1235, … */
export function buildTable(id: number, statement: CreateTable, context: TableContext): TableInfo {
  const { name } = statement.table;
  const comment = statement.options.find((option) => option.name === 'COMMENT')?.value ?? '';
  if (statement.columns.length === 0) {
    throw new SqlError(ER.TABLE_MUST_HAVE_COLUMNS, 'A table must have at least 1 column');
  }
  checkName('table', name);
  checkComment('table', name, comment);
  const { profile } = context;
  const collation = resolveCollation(
    collationClauses(statement.options),
    context.collation,
    profile,
  );
  const keys = keysOf(statement);
  const primary = keys.find(({ type }) => type === 'primary');
  const parts = primary?.parts.map((part) => part.column.toLowerCase()) ?? [];
  const inTable = { ...context, collation };
  const columns = statement.columns.map((definition, offset) =>
    buildColumn(definition, offset, parts.includes(definition.name.toLowerCase()), inTable),
  );
  checkColumns(columns);
  const key = primary === undefined ? [] : offsetsOf(columns, primary);
  const numbered = hasIntHandle({ columns, handle: key });
  const byDefault = { ON: true, OFF: false, INT_ONLY: numbered }[context.clusteredIndex];
  const clustered = primary !== undefined && (primary.clustered ?? byDefault);
  // Records are keyed by whole values, never by prefixes.
  if (clustered && prefixesOf(columnsAt({ columns }, key), primary).some(Boolean)) {
    throw notSimulated('clustered keys on prefixes');
  }
  if (!clustered) columns.push(rowIdColumn(columns.length));
  const handle = clustered ? key : [columns.length - 1];
  const auto = columns.filter((column) => column.autoIncrement);
  if (auto.length > 1)
    throw auto.some(({ autoRandom }) => autoRandom)
      ? notSimulated('AUTO_RANDOM beside another automatic column')
      : autoIncrementError();
  const { database } = context;
  const keyNames = profile.shown.keysWithTable ? ('with-table' as const) : ('alone' as const);
  const shape = { id, name, columns, handle, keyNames };
  const empty: TableInfo = {
    ...shape,
    database,
    clustered,
    indexes: [],
    foreignKeys: [],
    foreignKeyCount: 0,
    filledTs: 0,
    nextIndexId: 1,
    primaryBefore: primary === undefined || numbered ? 1 : keys.indexOf(primary) + 1,
    comment,
    collation,
    autoIdKey: id,
    // MySQL has one counter, which is what AUTO_ID_CACHE=1 gives.
    idCache: profile.database === 'mysql' ? 1 : idCacheOf(statement.options),
    autoColumn: auto[0]?.offset,
    ...layout(shape),
  };
  const wanted = clustered ? keys.filter((index) => index !== primary) : keys;
  const indexed = wanted.reduce((built, index) => withIndex(built, index), empty);
  const table = withForeignKeys(indexed, statement, profile);
  checkAutoRandomKey(table);
  if (profile.sql.autoIsKey) checkAutoIsKey(table);
  return table;
}

/** The value of AUTO_ID_CACHE, or 0. Throws 1105. */
export function idCacheOf(options: readonly DefinitionOption[]): number {
  const given = BigInt(options.find(({ name }) => name === 'AUTO_ID_CACHE')?.value ?? 0);
  if (given < 1n << 63n) return Number(given);
  throw new SqlError(ER.UNKNOWN_ERROR, 'table option auto_id_cache overflows int64');
}

function withForeignKeys(indexed: TableInfo, statement: CreateTable, { sql }: Profile): TableInfo {
  const { foreignKeys } = statement;
  let table = indexed;
  for (const key of foreignKeys) table = withForeignKey(table, key, sql.numbersForeignKeys);
  if (!sql.checksForeignKeys) return table;
  for (const key of table.foreignKeys) {
    const missing = missingIndex(table, key);
    if (missing !== undefined) table = withIndex(table, missing);
  }
  return table;
}

/** The index that a foreign key needs, if its columns have none. */
export function missingIndex(table: TableInfo, key: ForeignKey): IndexDefinition | undefined {
  if (isIndexed(table, key.columns)) return undefined;
  return { ...indexOn(columnsAt(table, key.columns)), name: key.name };
}

function indexOn(columns: readonly { readonly name: string }[]): IndexDefinition {
  const parts = columns.map(({ name }) => ({ column: name, length: undefined, descending: false }));
  return { type: 'index', name: undefined, parts, clustered: undefined, comment: undefined };
}

/** Rebuilds a table's key spaces after a change of its id, names or columns. */
export function withKeySpaces(table: TableInfo): TableInfo {
  const moved = { ...table, ...layout(table) };
  const indexes = table.indexes.map((index) => ({ ...index, space: indexSpace(moved, index) }));
  return { ...moved, indexes };
}

/** The table with one more index. Throws 1061, 1072, 1235. */
export function withIndex(table: TableInfo, definition: IndexDefinition): TableInfo {
  const columns = offsetsOf(table.columns, definition);
  const primary = definition.type === 'primary';
  if (primary && (table.clustered || table.indexes.some((index) => index.primary))) {
    throw new SqlError(ER.MULTIPLE_PRI_KEY, 'Multiple primary key defined');
  }
  if (!primary && definition.clustered !== undefined) {
    const text = 'CLUSTERED/NONCLUSTERED keyword is only supported for primary key';
    throw new SqlError(ER.UNSUPPORTED_DDL_OPERATION, text);
  }
  const unique = primary || definition.type === 'unique';
  const key = columnsAt(table, columns);
  if (primary && key.some(({ generated }) => generated?.stored === false)) throw virtualInPrimary();
  const prefixes = prefixesOf(key, definition);
  if (unique && prefixes.some(Boolean)) throw notSimulated('unique indexes on prefixes');
  const name = primary ? 'PRIMARY' : indexName(table, definition);
  if (indexNamed(table, name)) throw new SqlError(ER.DUP_KEYNAME, `Duplicate key name '${name}'`);
  if (!primary && name.toLowerCase() === 'primary') {
    throw new SqlError(ER.WRONG_NAME_FOR_INDEX, `Incorrect index name '${name}'`);
  }
  checkName('index', name);
  checkComment('index', name, definition.comment);
  if (table.indexes.length === MAX_INDEXES) {
    throw new SqlError(
      ER.TOO_MANY_KEYS,
      `Too many keys specified; max ${MAX_INDEXES} keys allowed`,
    );
  }
  const nullable = !primary && key.some((column) => column.nullable);
  const shape = { id: table.nextIndexId, name, unique, primary, columns, prefixes, filledTs: 0 };
  const handleInKey = !unique || nullable;
  const { comment = '' } = definition;
  const unplaced = { ...shape, handleInKey, comment };
  const index: IndexInfo = { ...unplaced, space: indexSpace(table, unplaced) };
  // Columns of a primary key are never NULL.
  const all = table.columns.map((column) =>
    primary && key.includes(column) ? { ...column, nullable: false } : column,
  );
  const indexes = [...table.indexes, index];
  return { ...table, columns: all, indexes, nextIndexId: index.id + 1 };
}

type TableShape = Pick<TableInfo, 'id' | 'name' | 'columns' | 'handle' | 'keyNames'>;

/**
 * Builds the record key space and the column layout. Key columns that a collation folds are also
 * stored as values.
 */
function layout(table: TableShape): Pick<TableInfo, 'handle' | 'stored' | 'position' | 'records'> {
  const { id, name, columns, handle } = table;
  const stored = columns
    .filter(({ offset, type }) => !handle.includes(offset) || !isWholeInKey(type))
    .map(({ offset }) => offset);
  const position: number[] = [];
  for (const [at, offset] of [...handle, ...stored].entries()) position[offset] = at;
  const records = keySpace({
    tableId: id,
    indexId: 0,
    name,
    display: displayOf(table, 'PRIMARY', handle),
    keyKinds: typesAt(table, handle).map(storageKind),
    valueKinds: typesAt(table, stored).map(storageKind),
  });
  return { handle, stored, position, records };
}

/** The name and types with which error messages show a key. */
function displayOf(table: TableShape, key: string, offsets: readonly number[]) {
  const name = table.keyNames === 'with-table' ? `${table.name}.${key}` : key;
  return { name, types: typesAt(table, offsets) };
}

function indexSpace(table: TableShape, index: Omit<IndexInfo, 'space'>): KeySpace {
  const handle = typesAt(table, table.handle).map(storageKind);
  const indexed = typesAt(table, index.columns).map(storageKind);
  return keySpace({
    tableId: table.id,
    indexId: index.id,
    name: `${table.name}.${index.name}`,
    display: displayOf(table, index.name, index.columns),
    keyKinds: index.handleInKey ? [...indexed, ...handle] : indexed,
    valueKinds: index.unique ? handle : [],
  });
}

/** Builds a column from its definition; `isKey` if it is part of the primary key. */
export function buildColumn(
  definition: ColumnDefinition,
  offset: number,
  isKey: boolean,
  context: TableContext,
): ColumnInfo {
  const { name, defaultValue, autoRandom, generated, comment = '' } = definition;
  checkGeneration(definition);
  checkColumn(definition);
  checkAutoRandom(definition);
  const autoIncrement = definition.autoIncrement || autoRandom !== undefined;
  const lowerName = name.toLowerCase();
  const type = withCollation(typeOf(definition.type), definition, context);
  if (isKey && generated?.stored === false) throw virtualInPrimary();
  if (autoIncrement && type.kind === 'real') throw notSimulated('AUTO_INCREMENT of a FLOAT');
  if (autoIncrement && (type.kind !== 'int' || type.name === 'BIT')) {
    throw new SqlError(ER.UNKNOWN_ERROR, `Incorrect column specifier for column '${name}'`);
  }
  if (isKey && definition.nullable === true) throw nullInPrimary();
  const nullable = definition.nullable ?? !(isKey || autoIncrement);
  const given: ColumnDefault =
    defaultValue === undefined ? { kind: 'none' } : context.defaultOf(name, type, defaultValue);
  if (given.kind === 'value' && (given.value === null ? !nullable : autoIncrement)) {
    if (given.value === null && isKey && !definition.primaryKey) throw nullInPrimary();
    throw new SqlError(ER.INVALID_DEFAULT, `Invalid default value for '${name}'`);
  }
  return {
    name,
    lowerName,
    offset,
    type,
    nullable,
    defaultValue: given,
    onUpdateNow: definition.onUpdate !== undefined,
    autoIncrement,
    autoRandom,
    generated,
    comment,
    hidden: false,
  };
}

function virtualInPrimary(): SqlError {
  return unsupportedOnGenerated('Defining a virtual generated column as primary key');
}

function nullInPrimary(): SqlError {
  const instead = 'if you need NULL in a key, use UNIQUE instead';
  return new SqlError(
    ER.PRIMARY_CANT_HAVE_NULL,
    `All parts of a PRIMARY KEY must be NOT NULL; ${instead}`,
  );
}

function rowIdColumn(offset: number): ColumnInfo {
  return {
    name: ROW_ID,
    lowerName: ROW_ID,
    offset,
    type: BIGINT,
    nullable: false,
    defaultValue: { kind: 'none' },
    onUpdateNow: false,
    autoIncrement: false,
    comment: '',
    hidden: true,
  };
}

/** The keys of a definition: table-level keys first, then column-level ones. */
function keysOf(statement: CreateTable): IndexDefinition[] {
  const keys = [...statement.indexes];
  for (const { name, primaryKey, unique, clustered } of statement.columns) {
    if (primaryKey) keys.push({ ...indexOn([{ name }]), type: 'primary', clustered });
    if (unique) keys.push({ ...indexOn([{ name }]), type: 'unique' });
  }
  if (keys.filter(({ type }) => type === 'primary').length > 1) {
    throw new SqlError(ER.MULTIPLE_PRI_KEY, 'Multiple primary key defined');
  }
  return keys;
}

function offsetsOf(columns: readonly ColumnInfo[], definition: IndexDefinition): number[] {
  checkDistinct(definition.parts.map(({ column }) => column));
  return definition.parts.map((part) => {
    const column = columns.find(({ lowerName }) => lowerName === part.column.toLowerCase());
    if (column !== undefined) return column.offset;
    const primary = definition.type === 'primary';
    const text = `Key column '${part.column}' doesn't exist in table`;
    throw new SqlError(
      ER.KEY_COLUMN_DOES_NOT_EXITS,
      primary ? text : `column does not exist: ${part.column}`,
    );
  });
}

/** An unnamed index is named after its first column, with a numeric suffix if that is taken. */
function indexName(table: TableInfo, definition: IndexDefinition): string {
  if (definition.name !== undefined) return definition.name;
  const base = definition.parts[0]?.column ?? 'index';
  const taken = new Set(['primary', ...table.indexes.map((index) => index.name.toLowerCase())]);
  let name = base;
  for (let i = 2; taken.has(name.toLowerCase()); i++) name = `${base}_${i}`;
  return name;
}

/** Throws 1054, 1060, 1117, 3107, 3109. */
export function checkColumns(columns: readonly ColumnInfo[]): void {
  if (columns.length > MAX_COLUMNS) throw new SqlError(ER.TOO_MANY_FIELDS, 'Too many columns');
  checkDistinct(columns.map(({ name }) => name));
  checkSources(columns);
}

function checkAutoIsKey(table: TableInfo): void {
  const { autoColumn } = table;
  if (autoColumn === undefined || (table.clustered && table.handle[0] === autoColumn)) return;
  if (!table.indexes.some((index) => index.columns[0] === autoColumn)) throw autoIncrementError();
}

function autoIncrementError(): SqlError {
  return new SqlError(
    ER.WRONG_AUTO_KEY,
    'Incorrect table definition; there can be only one auto column and it must be defined as a key',
  );
}
