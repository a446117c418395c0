/** Which violations a row of the result states. A row turns red only for its own subject. */
import type { Component } from '../../rules/evidence.ts';
import { type Harm, harmsData } from '../../rules/harm.ts';
import { declarationOf } from './catalogue.ts';
import type { RunCheck } from './run-check.ts';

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
