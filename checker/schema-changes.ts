/** Judges the schema changes of a run. */

import { say } from '../rules/message.ts';
import { checkRule, defineCheck, runCheck } from './check.ts';
import type { CheckResult } from './checker.ts';
import { codeOf } from './contract/errors.ts';
import { symptom } from './evidence-parts.ts';

interface SchemaViolation {
  readonly atUs: number;
  readonly sql: string;
  /** The error, or the state of the jobs. */
  readonly observed: string;
}

/** Comparisons of a changed table with what it must hold. */
export interface SchemaComparisons {
  examined: number;
  /** Those that had no result. */
  skipped: number;
  mismatch?: SchemaViolation;
}

export interface SchemaLog {
  /** Statements that change the schema. */
  statements: number;
  readonly definition: SchemaComparisons;
  readonly indexes: SchemaComparisons;
  /** Absent until a column has been added, which the simulation never does. */
  columns?: SchemaComparisons;
  /** Absent until a scratch table has been changed. */
  rows?: SchemaComparisons;
  /** Statements that failed with an internal error, and whether a fault explains it. */
  readonly failures: (SchemaViolation & { readonly isExplained: boolean })[];
  /** A job that made no progress after the heal. */
  stuck?: SchemaViolation;
}

/** For each comparison, its violation and what it expects. */
const COMPARISONS = [
  [
    'definition',
    'a table has the wrong definition',
    'the result of its acknowledged schema changes',
  ],
  ['indexes', 'a table and its index differ', 'one entry in each index for each row'],
  ['columns', 'a column has a value that no client wrote', 'its default value in every row'],
  [
    'rows',
    'a table has the wrong rows',
    'those that its writer has left, outside dropped partitions',
  ],
] as const;

function checkComparisons(log: SchemaLog): CheckResult[] {
  return COMPARISONS.flatMap(([subject, summary, expected]) => {
    const comparisons = log[subject];
    if (comparisons === undefined) return [];
    const { examined, skipped, mismatch } = comparisons;
    return checkRule(`schema.${subject}`, (collector) => {
      collector.skipped[`schema.${subject}`] += skipped;
      if (mismatch === undefined) return examined;
      const { atUs, sql, observed } = mismatch;
      collector.add(atUs, () => ({
        message: say`${summary} after ${sql}${{ detail: say`: ${observed}` }}`,
        evidence: symptom(expected, observed),
      }));
      return examined;
    });
  });
}

const ERROR_CHECK = defineCheck('schema.no-internal-error', (collector, log: SchemaLog) => {
  const unexplained = log.failures.filter(({ isExplained }) => !isExplained);
  for (const { atUs, sql, observed } of unexplained) {
    collector.add(atUs, {
      message: say`${sql} failed with an internal error that no fault explains: ${observed}`,
      variant: String(codeOf(observed)),
      evidence: symptom('a legal schema change succeeds', observed),
    });
  }
  const skipped = log.failures.length - unexplained.length;
  collector.skipped['schema.no-internal-error'] += skipped;
  return log.statements - skipped;
});

const END_CHECK = defineCheck('schema.jobs-end', (collector, { stuck, statements }: SchemaLog) => {
  if (stuck === undefined) return statements;
  collector.add(stuck.atUs, () => ({
    message: say`${stuck.sql} did not end after the heal${{ detail: say`: ${stuck.observed}` }}`,
    evidence: symptom('the job finishes, or is rolled back', stuck.observed),
  }));
  return statements;
});

export function checkSchemaChanges(log: SchemaLog): CheckResult[] {
  return [...checkComparisons(log), runCheck(ERROR_CHECK, log), runCheck(END_CHECK, log)];
}
