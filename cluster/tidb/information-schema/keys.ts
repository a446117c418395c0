import type { TableInfo } from '../schema/catalog.ts';
import { CATALOG, defined, forTables, type SchemaTable } from './definition.ts';
import { keysOf } from './described-table.ts';

/** The columns of every index. */
export const STATISTICS: SchemaTable = {
  name: 'STATISTICS',
  columns: defined(`
    TABLE_CATALOG varchar(512), TABLE_SCHEMA varchar(64), TABLE_NAME varchar(64),
    NON_UNIQUE varchar(1), INDEX_SCHEMA varchar(64), INDEX_NAME varchar(64),
    SEQ_IN_INDEX bigint(2), COLUMN_NAME varchar(21), COLLATION varchar(1),
    CARDINALITY bigint(21), SUB_PART bigint(3), PACKED varchar(10), NULLABLE varchar(3),
    INDEX_TYPE varchar(16), COMMENT varchar(16), INDEX_COMMENT varchar(1024),
    IS_VISIBLE varchar(3), Expression varchar(64)
  `),
  rows: forTables((table, node) =>
    keysOf(table).flatMap(({ name, unique, columns, prefixes, comment, type = 'BTREE' }) =>
      columns.map((column, at) => [
        CATALOG,
        table.database,
        table.name,
        unique ? '0' : '1',
        table.database,
        name,
        at + 1,
        column.name,
        'A',
        node.parts.shared.statistics.get(table.id)?.distinct[column.offset] ?? 0,
        prefixes[at] ?? null,
        null,
        column.nullable ? 'YES' : '',
        type,
        '',
        comment,
        'YES',
        null,
      ]),
    ),
  ),
};

/** The columns of primary, unique and foreign keys. */
export const KEY_COLUMN_USAGE: SchemaTable = {
  name: 'KEY_COLUMN_USAGE',
  columns: defined(`
    CONSTRAINT_CATALOG varchar(512) not null, CONSTRAINT_SCHEMA varchar(64) not null,
    CONSTRAINT_NAME varchar(64) not null, TABLE_CATALOG varchar(512) not null,
    TABLE_SCHEMA varchar(64) not null, TABLE_NAME varchar(64) not null,
    COLUMN_NAME varchar(64) not null, ORDINAL_POSITION bigint(10) not null,
    POSITION_IN_UNIQUE_CONSTRAINT bigint(10), REFERENCED_TABLE_SCHEMA varchar(64),
    REFERENCED_TABLE_NAME varchar(64), REFERENCED_COLUMN_NAME varchar(64)
  `),
  rows: forTables((table) => {
    const { database } = table;
    const place = (name: string) => [CATALOG, database, name, CATALOG, database, table.name];
    const unique = constraintsOf(table).flatMap(({ name, clustered, columns }) => {
      const isHandle = clustered && columns.length === 1 && columns[0]?.type.kind === 'int';
      return columns.map((column, at) => [
        ...place(name),
        column.name,
        at + 1,
        isHandle ? 1 : null,
        null,
        null,
        null,
      ]);
    });
    const foreign = table.foreignKeys.flatMap((key) =>
      key.columns.map((offset, at) => [
        ...place(key.name),
        table.columns[offset]?.name ?? '',
        at + 1,
        1,
        key.database,
        key.table,
        key.referenced[at] ?? '',
      ]),
    );
    return [...unique, ...foreign];
  }),
};

/** The table that each foreign key references, and its ON UPDATE and ON DELETE actions. */
export const REFERENTIAL_CONSTRAINTS: SchemaTable = {
  name: 'REFERENTIAL_CONSTRAINTS',
  columns: defined(`
    CONSTRAINT_CATALOG varchar(512) not null, CONSTRAINT_SCHEMA varchar(64) not null,
    CONSTRAINT_NAME varchar(64) not null, UNIQUE_CONSTRAINT_CATALOG varchar(512) not null,
    UNIQUE_CONSTRAINT_SCHEMA varchar(64) not null, UNIQUE_CONSTRAINT_NAME varchar(64),
    MATCH_OPTION varchar(64) not null, UPDATE_RULE varchar(64) not null,
    DELETE_RULE varchar(64) not null, TABLE_NAME varchar(64) not null,
    REFERENCED_TABLE_NAME varchar(64) not null
  `),
  rows: forTables(({ database, name: table, foreignKeys }) =>
    foreignKeys.map((key) => [
      CATALOG,
      database,
      key.name,
      CATALOG,
      database,
      'PRIMARY',
      'NONE',
      key.onUpdate ?? 'NO ACTION',
      key.onDelete ?? 'NO ACTION',
      table,
      key.table,
    ]),
  ),
};

/** Primary, unique and foreign keys, and CHECK constraints. */
export const TABLE_CONSTRAINTS: SchemaTable = {
  name: 'TABLE_CONSTRAINTS',
  columns: defined(`
    CONSTRAINT_CATALOG varchar(512), CONSTRAINT_SCHEMA varchar(64), CONSTRAINT_NAME varchar(64),
    TABLE_SCHEMA varchar(64), TABLE_NAME varchar(64), CONSTRAINT_TYPE varchar(64)
  `),
  rows: forTables((table) => {
    const { database, foreignKeys } = table;
    const place = (name: string) => [CATALOG, database, name, database, table.name];
    const kindOf = (name: string) => (name === 'PRIMARY' ? 'PRIMARY KEY' : 'UNIQUE');
    const unique = constraintsOf(table).map(({ name }) => [...place(name), kindOf(name)]);
    const checks = (table.checks ?? []).map(({ name }) => [...place(name), 'CHECK']);
    return [
      ...unique,
      ...foreignKeys.map(({ name }) => [...place(name), 'FOREIGN KEY']),
      ...checks,
    ];
  }),
};

function constraintsOf(table: TableInfo): ReturnType<typeof keysOf> {
  return keysOf(table).filter(({ unique }) => unique);
}
