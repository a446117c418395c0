import { indexOn, partitioningOf, type WorkloadTable } from '../workload-table.ts';

/** Begins the name of every index and column that a schema change adds. */
export const ADDED_PREFIX = 'added_';

/** No client writes an added column, so this is its only right value. */
export const ADDED_DEFAULT = '7';

/** A schema change that keeps the meaning of a case, as clauses of ALTER TABLE. */
export interface Alteration {
  readonly apply: string;
  readonly revert: string;
  /** The index that it adds. */
  readonly index?: string;
  /** The column that it adds. */
  readonly column?: string;
  /** Whether its job is cancelled once it runs. */
  readonly isCancelled?: true;
}

interface Subject {
  readonly table: WorkloadTable;
  /** For a new index or column. */
  readonly name: string;
  readonly isPartitioned: boolean;
}

function addedIndex({ table, name }: Subject, isUnique: boolean): Alteration {
  return {
    apply: `ADD ${indexOn(table, name, isUnique)}`,
    revert: `DROP INDEX ${name}`,
    index: name,
  };
}

/** Each returns the change, or why the table allows none. */
export const ALTERATIONS = {
  'add-index': (subject) => addedIndex(subject, false),
  'add-unique-index': (subject) => addedIndex(subject, true),
  // In front, so that the position of every other column changes.
  'add-column': ({ name }) => ({
    apply: `ADD COLUMN ${name} INT NOT NULL DEFAULT ${ADDED_DEFAULT} FIRST`,
    revert: `DROP COLUMN ${name}`,
    column: name,
  }),
  'widen-column': ({ table: { widened } }) =>
    widened === undefined
      ? 'the table has no column outside its primary key'
      : { apply: `MODIFY COLUMN ${widened[1]}`, revert: `MODIFY COLUMN ${widened[0]}` },
  'change-partitions': ({ table, isPartitioned }) =>
    isPartitioned
      ? { apply: 'ADD PARTITION PARTITIONS 1', revert: 'COALESCE PARTITION 1' }
      : { apply: partitioningOf(table), revert: 'REMOVE PARTITIONING' },
  'cancel-job': (subject) => ({ ...addedIndex(subject, true), isCancelled: true }),
} as const satisfies Readonly<Record<string, (subject: Subject) => Alteration | string>>;

export type AlterationName = keyof typeof ALTERATIONS;
