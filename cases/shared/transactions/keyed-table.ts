import type { ColumnDomain, PossibleRows } from '../../../checker/statements/record.ts';
import { integersFrom } from '../statements/domains.ts';
import type { SetupStatement } from '../statements/setup.ts';
import {
  clausesOf,
  type SqlRow,
  type TableOptions,
  type TableTarget,
  type WorkloadTable,
} from '../workload-table.ts';

/** The table of a transaction case. */
export interface KeyedTable extends WorkloadTable {
  /** Its column outside the primary key, if it has one. */
  readonly value?: string;
  /** Its definitions, with the clause that follows PRIMARY KEY. */
  columns(clustering: string): string;
}

/** Beyond the keys that clients are writing, and among those that they read soon. */
const NEXT_KEYS = 16;
/** For a table with fixed keys, which clients read as a whole. */
export const BEYOND_ALL_KEYS = 1_000_000_000;

interface IntegerColumns {
  readonly id?: 'INT' | 'BIGINT';
  readonly value?: string;
  /** From the id of a row to that of its stray row. */
  readonly strayDistance?: number;
}

/** A table with an integer for each `id`. */
export function integersIn(
  name: string,
  { id: idType = 'BIGINT', value = 'val', strayDistance = NEXT_KEYS }: IntegerColumns = {},
): KeyedTable {
  const column = `${value} BIGINT NOT NULL`;
  const strayKeyOf = ({ id }: SqlRow): number => Number(id) + strayDistance;
  return {
    name,
    columns: (clustering) => `id ${idType} PRIMARY KEY${clustering}, ${column}`,
    key: ['id'],
    value,
    indexed: [value],
    widened: [column, `${value} DECIMAL(30) NOT NULL`],
    strayOf: (row) => ({ id: strayKeyOf(row), [value]: -1 }),
    ...(strayDistance < BEYOND_ALL_KEYS && { strayKeyOf }),
  };
}

export function createKeyed(
  table: KeyedTable,
  options: TableOptions,
  target: TableTarget,
): string[] {
  const { clustering, indexes, partitions } = clausesOf(table, options, target);
  return newTable(table.name, table.columns(clustering) + indexes, partitions);
}

export function newTable(name: string, columns: string, partitions = ''): string[] {
  return [`DROP TABLE IF EXISTS ${name}`, `CREATE TABLE ${name} (${columns})${partitions}`];
}

/** The result of a query for the id and the value of each of so many rows. */
export function allRows(count: number, values: ColumnDomain): PossibleRows {
  const columns = [integersFrom(0, count - 1), values];
  return { least: count, most: count, columns, areDistinct: true };
}

/** Gives each id below `rows` its first value. */
export function firstRows(table: string, rows: number, value: number): SetupStatement {
  const tuples = Array.from({ length: rows }, (_, id) => `(${id}, ${value})`);
  return { sql: `INSERT INTO ${table} VALUES ${tuples.join(', ')}`, rows };
}
