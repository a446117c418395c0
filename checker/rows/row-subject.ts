/** Which violations a row of the result states. A row turns red only for its own subject. */
import type { Component } from '../../rules/evidence.ts';
import { type Harm, harmsData } from '../../rules/harm.ts';
import type { Label } from '../../rules/label.ts';
import { declarationOf } from './catalogue.ts';
import type { RunCheck } from './run-check.ts';

/** What a row says of a violation. */
export interface RowViolation {
  readonly rule: string;
  readonly harm: Harm;
  /** Only in a soak. */
  readonly seed?: string;
  /** Present if `expected-findings` accepts it, or if its label does not fail the run. */
  readonly isExpected?: true;
  /** Only with `--base`. */
  readonly label?: Label['name'];
}

/** A violation, or a check that could not decide. */
interface Subject {
  readonly rule: string;
  readonly harm?: Harm;
  readonly component?: Component;
}

/** @param hasRow whether the run of the violation has this row itself, and not only its soak */
export function isSubjectOf(check: RunCheck, subject: Subject, hasRow = true): boolean {
  const { rule, harm, component } = subject;
  if (check.isOfData && hasRow && harmsData(harm)) return true;
  // The evidence can trace any wrong result to memory control, such as a row lost in a spill.
  const row = component === 'memory' ? 'memory' : declarationOf(rule)?.row;
  return row === check.name || rule === check.rule?.id;
}
