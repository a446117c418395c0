import {
  FIRST_PARTITIONS,
  indexOn,
  partitioningOf,
  type WorkloadTable,
} from '../workload-table.ts';
import { MISSING, PARTITIONS, partOf } from './definition.ts';

/** Begins the name of every index, column and table that a schema change adds. */
export const ADDED_PREFIX = 'added_';

/** No client writes an added column, so this is its only right value. */
export const ADDED_DEFAULT = '7';

/** A clause of ALTER TABLE, with the part of the table that it changes and its new definition. */
export type AlterStep = readonly [clause: string, part: string, definition: string];

/** A step without a clause names a further part that the one before it changes. */
export function clauseOf(steps: readonly AlterStep[]): string {
  return steps.flatMap(([clause]) => clause || []).join(', ');
}

/** A schema change that keeps the meaning of a case. */
export interface Alteration {
  readonly apply: AlterStep;
  readonly revert: AlterStep;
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
  /** 0 if it has none. */
  readonly partitions: number;
}

function addedIndex({ table, name }: Subject, isUnique: boolean): Alteration {
  const index = indexOn(table, name, isUnique);
  return {
    apply: [`ADD ${index}`, ...partOf(index)],
    revert: [`DROP INDEX ${name}`, `index ${name}`, MISSING],
    index: name,
  };
}

/** In front, so that the position of every other column changes. */
function addedColumn({ name }: Subject): Alteration {
  const column = `${name} INT NOT NULL DEFAULT ${ADDED_DEFAULT}`;
  return {
    apply: [`ADD COLUMN ${column} FIRST`, ...partOf(column)],
    revert: [`DROP COLUMN ${name}`, `column ${name}`, MISSING],
    column: name,
  };
}

function modified(column: string): AlterStep {
  return [`MODIFY COLUMN ${column}`, ...partOf(column)];
}

function changedPartitions({ table, partitions }: Subject): Alteration {
  if (partitions === 0) {
    return {
      apply: [partitioningOf(table), PARTITIONS, String(FIRST_PARTITIONS)],
      revert: ['REMOVE PARTITIONING', PARTITIONS, MISSING],
    };
  }
  return {
    apply: ['ADD PARTITION PARTITIONS 1', PARTITIONS, String(partitions + 1)],
    revert: ['COALESCE PARTITION 1', PARTITIONS, String(partitions)],
  };
}

/** Each returns the change, or why the table allows none. */
export const ALTERATIONS = {
  'add-index': (subject) => addedIndex(subject, false),
  'add-unique-index': (subject) => addedIndex(subject, true),
  'add-column': addedColumn,
  'widen-column': ({ table: { widened } }) =>
    widened === undefined
      ? 'the table has no column outside its primary key'
      : { apply: modified(widened[1]), revert: modified(widened[0]) },
  'change-partitions': changedPartitions,
  'cancel-job': (subject) => ({ ...addedIndex(subject, true), isCancelled: true }),
} as const satisfies Readonly<Record<string, (subject: Subject) => Alteration | string>>;

export type AlterationName = keyof typeof ALTERATIONS;
