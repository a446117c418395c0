/** Judges the schema changes of a run. */

import { Collector } from '../rules/collector.ts';
import { say } from '../rules/message.ts';
import { checkRule } from './check.ts';
import type { CheckResult } from './checker.ts';
import { codeOf } from './errors/errors.ts';
import { symptom } from './evidence-parts.ts';

/** For each comparison of a changed table, its violation and what it expects. */
const COMPARISONS = {
  definition: ['a table has the wrong definition', 'the result of its acknowledged schema changes'],
  indexes: ['a table and its index differ', 'one entry in each index for each row'],
  columns: ['a column has a value that no client wrote', 'its default value in every row'],
  rows: [
    'a table has the wrong rows',
    'those that its writer has left, outside dropped partitions',
  ],
} as const;

export type SchemaComparison = keyof typeof COMPARISONS;

/** The counts and violations of the schema changes of a run. */
export class SchemaLog {
  /** Statements that change the schema. */
  statements = 0;
  hasMismatch = false;
  /** Whether a job has made no progress after the heal. */
  isStuck = false;
  /** Only some runs add a column or change a scratch table, so those comparisons join later. */
  readonly comparisons = new Set<SchemaComparison>(['definition', 'indexes']);
  private readonly collector = new Collector();

  agrees(subject: SchemaComparison): void {
    this.collector.examined[`schema.${subject}`]++;
  }

  /** A comparison has had no result. */
  skip(subject: SchemaComparison): void {
    this.collector.skipped[`schema.${subject}`]++;
  }

  /** A table stays wrong, so only the first difference is a violation. */
  differs(subject: SchemaComparison, atUs: number, sql: string, observed: string): void {
    const { collector } = this;
    const rule = `schema.${subject}` as const;
    const [summary, expected] = COMPARISONS[subject];
    this.hasMismatch = true;
    collector.examined[rule]++;
    if (collector.timesViolated(rule) > 0) return;
    collector.report(rule, atUs, {
      message: say`${summary} after ${sql}${{ detail: say`: ${observed}` }}`,
      evidence: symptom(expected, observed),
    });
  }

  /** A statement has failed with an internal error, which a fault may explain. */
  failed(atUs: number, sql: string, error: string, isExplained: boolean): void {
    if (isExplained) {
      this.collector.skipped['schema.no-internal-error']++;
      return;
    }
    this.collector.report('schema.no-internal-error', atUs, {
      message: say`${sql} failed with an internal error that no fault explains: ${error}`,
      variant: String(codeOf(error)),
      evidence: symptom('a legal schema change succeeds', error),
    });
  }

  /** @param observed the state of the jobs, or the latest error */
  stuck(atUs: number, sql: string, observed: string): void {
    this.isStuck = true;
    this.collector.report('schema.jobs-end', atUs, {
      message: say`${sql} did not end after the heal${{ detail: say`: ${observed}` }}`,
      evidence: symptom('the job finishes, or is rolled back', observed),
    });
  }

  results(): CheckResult[] {
    const { collector: found, statements } = this;
    const subjects = Object.keys(COMPARISONS) as SchemaComparison[];
    return [
      ...subjects
        .filter((subject) => this.comparisons.has(subject))
        .map((subject) => checkRule(`schema.${subject}`, (collector) => collector.adopt(found))),
      checkRule('schema.no-internal-error', (collector) => {
        collector.adopt(found);
        return statements - found.skipped['schema.no-internal-error'];
      }),
      checkRule('schema.jobs-end', (collector) => {
        collector.adopt(found);
        return statements;
      }),
    ];
  }
}
