import type { Dialect } from '../../cluster/shared/session.ts';
import { supports, type TargetContext } from './target-context.ts';

/** Values of `--primary-key`. */
export const PRIMARY_KEYS = ['default', 'clustered', 'nonclustered'] as const;

export type PrimaryKey = (typeof PRIMARY_KEYS)[number];

/** Values of `--table-features`. */
export const TABLE_FEATURES = ['index', 'unique-index', 'partitions'] as const;

export type TableFeature = (typeof TABLE_FEATURES)[number];

export interface TableOptions {
  /**
   * The row key: the primary key (`clustered`) or a hidden row id (`nonclustered`). `default`
   * leaves it to the TiDB version.
   */
  readonly primaryKey: PrimaryKey;
  readonly tableFeatures: readonly TableFeature[];
}

/** SQL expressions by the names of their columns. */
export type SqlRow = Readonly<Record<string, number | string>>;

/** The table that the clients of a case contend for, as far as it takes to vary it. */
export interface WorkloadTable {
  readonly name: string;
  /** The columns of its primary key. The last is an integer, and never negative. */
  readonly key: readonly string[];
  /** The leading columns of an added index. They include the one that writes change. */
  readonly indexed: readonly string[];
  /** A secondary index that it always has, on the first of those. */
  readonly ownIndex?: string | undefined;
  /** The definition of a column, and one that holds more values. */
  readonly widened?: readonly [narrow: string, wide: string];
  /** A row with another key, which the case's checks would notice if it were committed. */
  strayOf(row: SqlRow): SqlRow;
  /** The key of that row, if clients write it too. */
  readonly strayKeyOf?: (row: SqlRow) => number;
}

export function integerKeyOf({ key }: WorkloadTable): string {
  return key.at(-1) as string;
}

/** A unique index includes the primary key, so that it rejects no write. */
export function indexOn({ indexed, key }: WorkloadTable, name: string, isUnique: boolean): string {
  // The simulation has no unique index on the prefix of a column.
  const whole = indexed.filter((column) => !column.includes('('));
  const columns = isUnique ? [...new Set([...whole, ...key])] : indexed;
  return `${isUnique ? 'UNIQUE ' : ''}INDEX ${name} (${columns.join(', ')})`;
}

export const INDEX_NAMES = { index: 'by_value', 'unique-index': 'by_value_and_key' } as const;

export const FIRST_PARTITIONS = 2;

export function partitioningOf(table: WorkloadTable): string {
  return `PARTITION BY HASH (${integerKeyOf(table)}) PARTITIONS ${FIRST_PARTITIONS}`;
}

export interface TableTarget extends Pick<TargetContext, 'missingSql'> {
  readonly dialect?: Dialect | undefined;
}

/** What the options add to CREATE TABLE; each is empty, or begins with its separator. */
export function clausesOf(
  table: WorkloadTable,
  { primaryKey, tableFeatures }: TableOptions,
  target: TableTarget,
): Record<'clustering' | 'indexes' | 'partitions', string> {
  const when = (feature: TableFeature, clause: string): string =>
    tableFeatures.includes(feature) ? clause : '';
  const isClusteringSet = primaryKey !== 'default' && target.dialect !== 'mysql';
  const isGlobal = tableFeatures.includes('partitions') && supports(target, 'global indexes');
  // A release without global indexes reads this as a comment.
  const scope = isGlobal ? ' /*T![global_index] GLOBAL */' : '';
  return {
    clustering: isClusteringSet ? ` ${primaryKey.toUpperCase()}` : '',
    indexes:
      when('index', `, ${indexOn(table, INDEX_NAMES.index, false)}`) +
      when('unique-index', `, ${indexOn(table, INDEX_NAMES['unique-index'], true)}${scope}`),
    partitions: when('partitions', ` ${partitioningOf(table)}`),
  };
}
