/**
 * Partitioned tables. A partitioning is enforced as a constraint on rows and keys, but all rows
 * are stored in the key spaces of the table, where TiDB has separate ones for each partition.
 */
import { ER } from '../../../base/error-codes.ts';
import { sortKey } from '../../shared/collations/sort-key.ts';
import { SqlError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import type { PartitionClause } from '../sql/ast/ast.ts';
import type { SqlType } from './catalog-type.ts';

/** A value of a partitioning column. */
export type PartitionValue = number | bigint | string;

export interface Partition {
  readonly name: string;
  /** The exclusive upper bound of each column, with undefined for MAXVALUE; empty for HASH. */
  readonly lessThan: readonly (PartitionValue | undefined)[];
  /** The bounds as SHOW CREATE TABLE prints them. */
  readonly description: string;
}

export interface Partitioning {
  readonly method: PartitionClause['method'];
  /** Names, which stay valid because these columns cannot be dropped, renamed or modified. */
  readonly columns: readonly string[];
  readonly types: readonly SqlType[];
  readonly partitions: readonly Partition[];
}

/** Whether values, or another partition's bounds, sort below a bound. NULL is below everything. */
export function isBelow(
  values: readonly (PartitionValue | null | undefined)[],
  { lessThan }: Partition,
  types: readonly SqlType[],
): boolean {
  for (const [i, { collation }] of types.entries()) {
    const [value, bound] = [values[i], lessThan[i]].map((each) =>
      typeof each === 'string' ? sortKey(each, collation) : each,
    );
    if (value === undefined) return false;
    if (value === null || bound === undefined || bound === null || value < bound) return true;
    if (value > bound) return false;
  }
  return false;
}

/** Error 1526. */
export function noPartitionFor(value: string): SqlError {
  return new SqlError(ER.NO_PARTITION_FOR_GIVEN_VALUE, `Table has no partition for value ${value}`);
}

/** The partitioning columns as TiDB prints them. */
export function partitionExpression({ columns }: Partitioning): string {
  return columns.map((name) => quoted(name)).join(',');
}

/** The end of SHOW CREATE TABLE. Source: TiDB `ddl/partition.go`, `AppendPartitionInfo`. */
export function partitioningText(partitioning: Partitioning | undefined): string {
  if (partitioning === undefined) return '';
  const { method, partitions } = partitioning;
  const space = method === 'RANGE COLUMNS' ? '' : ' ';
  const head = `\nPARTITION BY ${method}${space}(${partitionExpression(partitioning)})`;
  if (method === 'HASH') return `${head} PARTITIONS ${partitions.length}`;
  const ranges = partitions.map(
    ({ name, description }) => `PARTITION ${quoted(name)} VALUES LESS THAN (${description})`,
  );
  return `${head}\n(${ranges.join(',\n ')})`;
}
