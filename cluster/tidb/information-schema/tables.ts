import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import { isNumbered, type TableInfo } from '../schema/catalog.ts';
import { STANDARD_ORDER } from '../schema/text-order.ts';
import { CATALOG, defined, forTables, type SchemaTable } from './definition.ts';

/** The tables that people have made. */
export const TABLES: SchemaTable = {
  name: 'TABLES',
  columns: defined(`
    TABLE_CATALOG varchar(512), TABLE_SCHEMA varchar(64), TABLE_NAME varchar(64),
    TABLE_TYPE varchar(64), ENGINE varchar(64), VERSION bigint(21), ROW_FORMAT varchar(10),
    TABLE_ROWS bigint(21), AVG_ROW_LENGTH bigint(21), DATA_LENGTH bigint(21),
    MAX_DATA_LENGTH bigint(21), INDEX_LENGTH bigint(21), DATA_FREE bigint(21),
    AUTO_INCREMENT bigint(21), CREATE_TIME datetime, UPDATE_TIME datetime, CHECK_TIME datetime,
    TABLE_COLLATION varchar(32) not null default 'utf8mb4_bin', CHECKSUM bigint(21),
    CREATE_OPTIONS varchar(255), TABLE_COMMENT varchar(2048), TIDB_TABLE_ID bigint(21),
    TIDB_ROW_ID_SHARDING_INFO varchar(255), TIDB_PK_TYPE varchar(64),
    TIDB_PLACEMENT_POLICY_NAME varchar(64)
  `),
  rows: (node) => forTables(node, (table) => [rowOf(table, node)]),
};

/** Where tables would have their partitions: each is told of as one without a name. */
export const PARTITIONS: SchemaTable = {
  name: 'PARTITIONS',
  columns: defined(`
    TABLE_CATALOG varchar(512), TABLE_SCHEMA varchar(64), TABLE_NAME varchar(64),
    PARTITION_NAME varchar(64), SUBPARTITION_NAME varchar(64),
    PARTITION_ORDINAL_POSITION bigint(21), SUBPARTITION_ORDINAL_POSITION bigint(21),
    PARTITION_METHOD varchar(18), SUBPARTITION_METHOD varchar(12), PARTITION_EXPRESSION longtext,
    SUBPARTITION_EXPRESSION longtext, PARTITION_DESCRIPTION longtext, TABLE_ROWS bigint(21),
    AVG_ROW_LENGTH bigint(21), DATA_LENGTH bigint(21), MAX_DATA_LENGTH bigint(21),
    INDEX_LENGTH bigint(21), DATA_FREE bigint(21), CREATE_TIME datetime, UPDATE_TIME datetime,
    CHECK_TIME datetime, CHECKSUM bigint(21), PARTITION_COMMENT varchar(80), NODEGROUP varchar(12),
    TABLESPACE_NAME varchar(64), TIDB_PARTITION_ID bigint(21),
    TIDB_PLACEMENT_POLICY_NAME varchar(64)
  `),
  rows: (node) =>
    forTables(node, ({ id, database, name }) => {
      const rows = node.parts.shared.statistics.get(id)?.rows ?? 0;
      const size = rows === 0 ? 0 : null;
      const [unnamed, unknown] = [new Array(9).fill(null), new Array(10).fill(null)];
      return [[CATALOG, database, name, ...unnamed, rows, size, size, null, size, ...unknown]];
    }),
};

export function systemRow(name: string): Value[] {
  return tableRow({
    ...{ database: 'INFORMATION_SCHEMA', name, kind: 'SYSTEM VIEW', rows: 0, comment: '' },
    ...{ nextId: null, id: null, sharding: null, clustered: false, collation: STANDARD_ORDER },
  });
}

function rowOf(table: TableInfo, { parts, ids }: TidbNode): Value[] {
  return tableRow({
    ...table,
    kind: 'BASE TABLE',
    rows: parts.shared.statistics.get(table.id)?.rows ?? 0,
    nextId: table.autoColumn === undefined ? null : Number(ids.last(table.countsAs)) + 1,
    sharding: `NOT_SHARDED${table.clustered && isNumbered(table) ? '(PK_IS_HANDLE)' : ''}`,
  });
}

/** Facts about a table; all others are alike. */
interface TableFacts
  extends Pick<TableInfo, 'database' | 'name' | 'comment' | 'clustered' | 'collation'> {
  readonly id: number | null;
  readonly kind: string;
  readonly rows: number;
  readonly nextId: number | null;
  readonly sharding: string | null;
}

function tableRow(table: TableFacts): Value[] {
  const { database, name, kind, rows, nextId, comment, id, sharding, clustered } = table;
  // How long rows are is not counted: the sizes are unknown once there are any.
  const size = rows === 0 ? 0 : null;
  return [
    ...[CATALOG, database, name, kind, 'InnoDB', 10, 'Compact', rows, size, size, 0, size, 0],
    ...[nextId, null, null, null, table.collation, null, '', comment, id, sharding],
    ...[clustered ? 'CLUSTERED' : 'NONCLUSTERED', null],
  ];
}
