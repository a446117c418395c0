import type { Stored } from '../../../shared/key.ts';
import { type ColumnInfo, columnNamed, type TableInfo } from '../../schema/catalog.ts';
import type { Row } from '../../schema/catalog-keys.ts';
import {
  isBelow,
  noPartitionFor,
  type Partition,
  type PartitionValue,
} from '../../schema/partitions.ts';
import type { StatementContext } from '../context.ts';
import { fromStored } from '../expression/value.ts';

/** Whether a row belongs to some partition. If not, throws 1526, or with IGNORE warns. */
export function hasPartition(
  ctx: StatementContext,
  table: TableInfo,
  row: Row,
  ignores: boolean,
): boolean {
  const { partitioning } = table;
  if (partitioning === undefined || partitioning.method === 'HASH') return true;
  const { method, columns, types, partitions } = partitioning;
  const values = columns.map((name) => {
    const { offset, type } = columnNamed(table, name) as ColumnInfo;
    return fromStored(row[offset] as Stored, type) as PartitionValue | null;
  });
  // The ranges have no gaps, and the first has no lower bound.
  if (isBelow(values, partitions.at(-1) as Partition, types)) return true;
  const error = noPartitionFor(method === 'RANGE' ? String(values[0]) : 'from column_list');
  if (!ignores) throw error;
  ctx.warn(error.code, error.message);
  return false;
}
