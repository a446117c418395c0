/** Validates PARTITION BY, and changes to partitioned tables. Source: TiDB `ddl/partition.go`. */
import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import { storedDatum } from '../executor/expression/stored-datum.ts';
import { fromStored } from '../executor/expression/value.ts';
import { type ColumnInfo, columnNamed, columnsAt, type TableInfo } from '../schema/catalog.ts';
import { BIGINT, type SqlType } from '../schema/catalog-type.ts';
import { checkName } from '../schema/check-name.ts';
import {
  isBelow,
  type Partition,
  type Partitioning,
  type PartitionValue,
} from '../schema/partitions.ts';
import type { Expression, PartitionClause, RangeDefinition, TableChange } from '../sql/index.ts';

const MAX_PARTITIONS = 8192;

type Method = PartitionClause['method'];

/** The table with its partitioning. Throws 1054, 1488, 1493, 1499, 1503, 1504, 1517, 1659, … */
export function partitioned(
  table: TableInfo,
  clause: PartitionClause | undefined,
  profile: Profile,
): TableInfo {
  if (clause === undefined) return table;
  const { method } = clause;
  const columns = clause.columns.map((name) => partitioningColumn(table, name, method));
  const twice = columns.find((column, i) => columns.indexOf(column) < i);
  if (twice !== undefined) {
    const text = `Duplicate partition field name '${twice.name}'`;
    throw new SqlError(ER.SAME_NAME_PARTITION_FIELD, text);
  }
  const types = columns.map(({ type }) => type);
  checkCount(clause.method === 'HASH' ? clause.count : clause.ranges.length);
  const partitions =
    clause.method === 'HASH' ? numbered(clause.count) : ranged(clause.ranges, types, method);
  const partitioning = { method, columns: clause.columns, types, partitions };
  return checkUniqueKeys({ ...table, partitioning }, profile);
}

function partitioningColumn(table: TableInfo, name: string, method: Method): ColumnInfo {
  const column = columnNamed(table, name);
  if (column === undefined || column.hidden) {
    const text = 'Field in list of fields for partition function not found in table';
    throw method === 'RANGE COLUMNS'
      ? new SqlError(ER.FIELD_NOT_FOUND_PART_ERROR, text)
      : new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${name}' in 'partition function'`);
  }
  const { type } = column;
  if (/^(?:BIT|YEAR|TIME|BINARY|VARBINARY)$/.test(type.name)) {
    throw notSimulated(`partitions by a column of type ${type.name}`);
  }
  const isOrdered =
    method === 'RANGE COLUMNS' && /^(?:DATE(?:TIME)?|(?:VAR)?CHAR)$/.test(type.name);
  if (type.kind === 'int' || isOrdered) return column;
  const text = `Field '${name}' is of a not allowed type for this type of partitioning`;
  throw new SqlError(ER.FIELD_TYPE_NOT_ALLOWED_AS_PARTITION_FIELD, text);
}

function checkCount(count: number): void {
  if (count === 0) {
    throw new SqlError(ER.NO_PARTS_ERROR, 'Number of partitions = 0 is not an allowed value');
  }
  if (count > MAX_PARTITIONS) {
    const text = 'Too many partitions (including subpartitions) were defined';
    throw new SqlError(ER.TOO_MANY_PARTITIONS_ERROR, text);
  }
}

function numbered(count: number): Partition[] {
  return Array.from({ length: count }, (_, i) => ({
    name: `p${i}`,
    lessThan: [],
    description: '',
  }));
}

function ranged(
  ranges: readonly RangeDefinition[],
  types: readonly SqlType[],
  method: Method,
): Partition[] {
  const names = new Set<string>();
  const partitions: Partition[] = [];
  for (const range of ranges) {
    const { name } = range;
    checkName('table', name);
    if (names.has(name.toLowerCase())) {
      throw new SqlError(ER.SAME_NAME_PARTITION, `Duplicate partition name ${name}`);
    }
    names.add(name.toLowerCase());
    const partition = rangePartition(range, types, method);
    const before = partitions.at(-1);
    if (before !== undefined && !isBelow(before.lessThan, partition, types)) {
      throw method === 'RANGE' && before.lessThan[0] === undefined ? lateRange() : notIncreasing();
    }
    partitions.push(partition);
  }
  return partitions;
}

function lateRange(): SqlError {
  const text = 'MAXVALUE can only be used in last partition definition';
  return new SqlError(ER.PARTITION_MAXVALUE_ERROR, text);
}

function notIncreasing(): SqlError {
  const text = 'VALUES LESS THAN value must be strictly increasing for each partition';
  return new SqlError(ER.RANGE_NOT_INCREASING_ERROR, text);
}

function rangePartition(range: RangeDefinition, types: readonly SqlType[], method: Method) {
  if (range.lessThan.length !== types.length) {
    const text = 'Inconsistency in usage of column lists for partitioning';
    throw new SqlError(ER.PARTITION_COLUMN_LIST_ERROR, text);
  }
  const given = range.lessThan.map((bound) => bound && literalOf(bound));
  const lessThan = types.map((type, i) => {
    // The bound of RANGE may be outside the column's range.
    const boundType = method === 'RANGE' ? { ...BIGINT, unsigned: type.unsigned } : type;
    return given[i] === undefined ? undefined : boundOf(given[i], boundType);
  });
  return { name: range.name, lessThan, description: given.map(boundText).join(',') };
}

function literalOf(bound: Expression): PartitionValue {
  const isNegative = bound.kind === 'unary' && bound.operator === '-';
  const node = isNegative ? bound.operand : bound;
  const value = node.kind === 'literal' && node.type !== 'bool' ? node.value : null;
  if (typeof value === 'number' || typeof value === 'bigint') return isNegative ? -value : value;
  if (typeof value === 'string' && !isNegative) return value;
  throw notSimulated('a partition bound that is not an integer or string literal');
}

function boundOf(given: PartitionValue, type: SqlType): PartitionValue {
  const isAlike = (typeof given === 'string') === (type.kind !== 'int');
  const stored = isAlike ? storedDatum(given, type) : undefined;
  if (stored !== undefined) return fromStored(stored, type) as PartitionValue;
  throw new SqlError(ER.WRONG_TYPE_COLUMN_VALUE_ERROR, 'Partition column values of incorrect type');
}

function boundText(given: PartitionValue | undefined): string {
  if (typeof given !== 'string') return String(given ?? 'MAXVALUE');
  return `'${given.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

/**
 * Each partition has its own indexes in TiDB, so a unique key must determine the partition. Returns
 * the table. Throws 1503, 8264.
 */
export function checkUniqueKeys(table: TableInfo, { shown }: Profile): TableInfo {
  const { partitioning } = table;
  if (partitioning === undefined) return table;
  const isLocal = (key: readonly number[]): boolean =>
    partitioning.columns.every((name) =>
      columnsAt(table, key).some(({ lowerName }) => lowerName === name.toLowerCase()),
    );
  if (table.clustered && !isLocal(table.handle)) {
    throw lacksColumns(shown.usesV85Messages ? 'CLUSTERED INDEX' : 'PRIMARY KEY');
  }
  const index = table.indexes.find(({ unique, columns }) => unique && !isLocal(columns));
  if (index === undefined) return table;
  if (!shown.usesV85Messages) throw lacksColumns(index.primary ? 'PRIMARY KEY' : 'UNIQUE INDEX');
  const reason = 'since the unique index is not including all partitioning columns';
  throw new SqlError(
    ER.GLOBAL_INDEX_NOT_EXPLICITLY_SET,
    `Global Index is needed for index '${index.name}', ${reason}, and GLOBAL is not given as IndexOption`,
  );
}

function lacksColumns(key: string): SqlError {
  const text = `A ${key} must include all columns in the table's partitioning function`;
  return new SqlError(ER.UNIQUE_KEY_NEED_ALL_FIELDS_IN_PF, text);
}

/** Throws 1235 for a change that would affect the partitions of a table. */
export function checkPartitionedChange(
  partitioning: Partitioning | undefined,
  change: TableChange,
): void {
  if (partitioning === undefined) return;
  if (change.change === 'modify-column') throw notSimulated('MODIFY COLUMN in a partitioned table');
  if (change.change === 'set-options' && change.options.some(({ name }) => name === 'REMOVE')) {
    throw notSimulated('REMOVE PARTITIONING');
  }
  if (change.change !== 'drop-column' && change.change !== 'rename-column') return;
  const changed = ('from' in change ? change.from : change.name).toLowerCase();
  if (partitioning.columns.some((name) => name.toLowerCase() === changed)) {
    throw notSimulated('dropping or renaming a partitioning column');
  }
}
