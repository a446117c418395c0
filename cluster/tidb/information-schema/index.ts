/**
 * # INFORMATION_SCHEMA
 *
 * A table that describes one node also has a `CLUSTER_` form, which collects the rows of every TiDB
 * node that is up and adds an INSTANCE column. TiDB queries the other nodes by gRPC; the simulation
 * reads their state directly, which takes no time and cannot fail. Source: TiDB
 * `infoschema/tables.go`, `executor/infoschema_reader.go`.
 */

import { PROFILE_NAMES } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import { COLUMNS, columnRows } from './columns.ts';
import { defined, type SchemaTable } from './definition.ts';
import type { DescribedColumn, SystemTable } from './described-table.ts';
import { EMPTY_TABLES } from './empty-tables.ts';
import {
  KEY_COLUMN_USAGE,
  REFERENTIAL_CONSTRAINTS,
  STATISTICS,
  TABLE_CONSTRAINTS,
} from './keys.ts';
import { MEMORY_USAGE, MEMORY_USAGE_OPS_HISTORY } from './memory-usage.ts';
import { PROCESSLIST } from './processlist-table.ts';
import {
  CHARACTER_SETS,
  CLUSTER_CONFIG,
  COLLATION_CHARACTER_SET_APPLICABILITY,
  COLLATIONS,
  ENGINES,
  SCHEMATA,
} from './schemata.ts';
import { SLOW_QUERY } from './slow-query.ts';
import { STATEMENTS_SUMMARY, STATEMENTS_SUMMARY_HISTORY } from './statements-summary.ts';
import { PARTITIONS, TABLES, tableRow } from './tables.ts';
import { DATA_LOCK_WAITS, DEADLOCKS, TIDB_TRX } from './transactions.ts';
import { VARIABLES_INFO } from './variables-info.ts';
import { VIEWS } from './views.ts';

/** The port in `INSTANCE`. */
const STATUS_PORT = 10_080;

const NODE_TABLES: readonly SchemaTable[] = [
  MEMORY_USAGE,
  MEMORY_USAGE_OPS_HISTORY,
  PROCESSLIST,
  SLOW_QUERY,
  STATEMENTS_SUMMARY,
  STATEMENTS_SUMMARY_HISTORY,
  TIDB_TRX,
  DEADLOCKS,
];

const SCHEMA_TABLES: readonly SchemaTable[] = [
  SCHEMATA,
  TABLES,
  COLUMNS,
  STATISTICS,
  KEY_COLUMN_USAGE,
  TABLE_CONSTRAINTS,
  VARIABLES_INFO,
  CHARACTER_SETS,
  COLLATIONS,
  COLLATION_CHARACTER_SET_APPLICABILITY,
  ENGINES,
  CLUSTER_CONFIG,
  PARTITIONS,
  REFERENTIAL_CONSTRAINTS,
  DATA_LOCK_WAITS,
  VIEWS,
  ...EMPTY_TABLES,
  ...NODE_TABLES,
  ...NODE_TABLES.map(clusterTable),
];

const INFORMATION_SCHEMA = 'INFORMATION_SCHEMA';

/** The sorted table names of a system database; empty for any other database. */
export function systemTableNames(node: TidbNode, database: string): string[] {
  const names = tablesIn(node, database).map(({ name }) => name);
  return names.sort((a, b) => (a < b ? -1 : 1));
}

function tablesIn({ parts }: TidbNode, database: string): SchemaTable[] {
  if (database.toUpperCase() !== INFORMATION_SCHEMA) return [];
  return SCHEMA_TABLES.filter(({ isIn }) => isIn?.(parts.profile) ?? true);
}

function clusterTable(table: SchemaTable): SchemaTable {
  const rowsOf = (node: TidbNode): Value[][] => {
    const { alive, name } = node.parts.process;
    return alive ? table.rows(node).map((row) => [`${name}:${STATUS_PORT}`, ...row]) : [];
  };
  return {
    ...table,
    name: `CLUSTER_${table.name}`,
    columns: [...defined('INSTANCE varchar(64)'), ...table.columns],
    rows: ({ parts }) => [...parts.shared.instances.values()].flatMap(rowsOf),
  };
}

/** The named system table as seen from one node; undefined if it does not exist. */
export function systemTable(
  node: TidbNode,
  database: string,
  name: string,
): SystemTable<DescribedColumn> | undefined {
  const table = tablesIn(node, database).find((each) => each.name === name.toUpperCase());
  if (table === undefined) return undefined;
  const later = PROFILE_NAMES.slice(PROFILE_NAMES.indexOf(node.parts.profile.name) + 1);
  const missing = later.flatMap((version) => table.since?.[version] ?? []);
  const isThere = table.columns.map((column) => !missing.includes(column.name));
  const kept = <T>(cells: readonly T[]): readonly T[] =>
    missing.length === 0 ? cells : cells.filter((_, at) => isThere[at]);
  const rows = () => [...systemTableRows(node, table.name), ...table.rows(node)].map(kept);
  return { name: table.name, columns: kept(table.columns), rows };
}

/** The rows of TABLES and COLUMNS that describe the system tables themselves. */
function systemTableRows(node: TidbNode, of: string): Value[][] {
  if (of !== 'TABLES' && of !== 'COLUMNS') return [];
  return systemTableNames(node, INFORMATION_SCHEMA).flatMap((name) => {
    if (of === 'TABLES') return [tableRow(node, name)];
    const columns = systemTable(node, INFORMATION_SCHEMA, name)?.columns ?? [];
    return columnRows(node, [INFORMATION_SCHEMA, name], columns);
  });
}
