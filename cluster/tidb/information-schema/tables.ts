import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import { autoRandomOf } from '../schema/auto-random.ts';
import { hasIntHandle, type TableInfo } from '../schema/catalog.ts';
import { type Partitioning, partitionExpression } from '../schema/partitions.ts';
import { DEFAULT_COLLATION } from '../schema/resolve-collation.ts';
import { CATALOG, defined, forTables, type SchemaTable } from './definition.ts';

/** User tables. */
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
  rows: forTables((table, node) => [tableRow(node, table.name, table)]),
};

/** An unpartitioned table is listed as one unnamed partition. Partitions have no statistics. */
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
  rows: forTables(({ id, database, name, partitioning }, node) => {
    if (partitioning !== undefined) {
      return partitionRows(partitioning).map((row) => [CATALOG, database, name, ...row]);
    }
    const rows = node.parts.shared.statistics.get(id)?.rows ?? 0;
    const size = rows === 0 ? 0 : null;
    const [unnamed, unknown] = [new Array(9).fill(null), new Array(10).fill(null)];
    return [[CATALOG, database, name, ...unnamed, rows, size, size, null, size, ...unknown]];
  }),
};

/** The columns from PARTITION_NAME on. */
function partitionRows(partitioning: Partitioning): Value[][] {
  const { method, partitions } = partitioning;
  const scheme = [method, null, partitionExpression(partitioning), null];
  const unknown = new Array(15).fill(null);
  return partitions.map(({ name, description }, i) => {
    return [name, null, i + 1, null, ...scheme, description, ...unknown];
  });
}

/** @param table absent for a system table */
export function tableRow({ parts, ids }: TidbNode, name: string, table?: TableInfo): Value[] {
  const { database = 'INFORMATION_SCHEMA', collation = DEFAULT_COLLATION } = table ?? {};
  const { id = null, comment = '', clustered = false } = table ?? {};
  const kind = table ? 'BASE TABLE' : 'SYSTEM VIEW';
  const rows = (table && parts.shared.statistics.get(table.id)?.rows) ?? 0;
  const counts = table?.autoColumn !== undefined && autoRandomOf(table) === undefined;
  const nextId = counts ? Number(ids.last(table.autoIdKey)) + 1 : null;
  const sharding = table ? shardingOf(table) : null;
  // Row sizes are not measured, so the sizes of a non-empty table are NULL.
  const size = rows === 0 ? 0 : null;
  return [
    CATALOG,
    database,
    name,
    kind,
    'InnoDB',
    10,
    'Compact',
    rows,
    size,
    size,
    0,
    size,
    0,
    nextId,
    null,
    null,
    null,
    collation,
    null,
    table?.partitioning === undefined ? '' : 'partitioned',
    comment,
    id,
    sharding,
    clustered ? 'CLUSTERED' : 'NONCLUSTERED',
    null,
  ];
}

function shardingOf(table: TableInfo): string {
  const random = autoRandomOf(table);
  if (random === undefined) {
    return table.clustered && hasIntHandle(table) ? 'NOT_SHARDED(PK_IS_HANDLE)' : 'NOT_SHARDED';
  }
  const range = random.rangeBits === 64 ? '' : `, RANGE BITS=${random.rangeBits}`;
  return `PK_AUTO_RANDOM_BITS=${random.shardBits}${range}`;
}
