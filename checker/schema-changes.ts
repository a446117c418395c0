/** Judges the schema changes of a run. */

import { say } from '../rules/message.ts';
import { type Check, defineCheck } from './check.ts';
import { symptom } from './evidence-parts.ts';

interface SchemaProblem {
  readonly atUs: number;
  readonly sql: string;
  /** The error, or the state of the jobs. */
  readonly observed: string;
}

export interface SchemaLog {
  /** Statements that change the schema. */
  statements: number;
  /** Comparisons of a changed table with its indexes, and those that had no result. */
  comparisons: number;
  skippedComparisons: number;
  mismatch?: SchemaProblem;
  /** A job that made no progress after the heal. */
  stuck?: SchemaProblem;
}

const INDEX_CHECK = defineCheck('schema.indexes', (collector, log: SchemaLog) => {
  const { mismatch, comparisons, skippedComparisons } = log;
  collector.skipped['schema.indexes'] += skippedComparisons;
  if (mismatch === undefined) return comparisons;
  const { atUs, sql, observed } = mismatch;
  collector.add(atUs, () => ({
    message: say`a table and its index differ after ${sql}${{ detail: say`: ${observed}` }}`,
    evidence: symptom('one entry in each index for each row', observed),
  }));
  return comparisons;
});

const END_CHECK = defineCheck('schema.jobs-end', (collector, { stuck, statements }: SchemaLog) => {
  if (stuck === undefined) return statements;
  collector.add(stuck.atUs, () => ({
    message: say`${stuck.sql} did not end after the heal${{ detail: say`: ${stuck.observed}` }}`,
    evidence: symptom('the job finishes, or is rolled back', stuck.observed),
  }));
  return statements;
});

export const SCHEMA_CHECKS: readonly Check<SchemaLog>[] = [INDEX_CHECK, END_CHECK];
