import type { PanicEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import type { StatementViolation } from '../../rules/statement-violation.ts';
import type { ExecutionRecord } from '../contract/execution.ts';
import type { ContractRule } from '../contract/finding.ts';
import { judge } from '../contract/judge.ts';
import { folderNameOf, signatureOf } from '../contract/signature.ts';
import { isPanicError } from '../errors/errors.ts';

/**
 * The report of a simulated node on a statement, as a record for the judge. It leaves out the
 * error, because the node knows the exact one that is due (`quota-cancel.ts`).
 */
export function recordOfStatement({
  sql,
  quota,
  errorCode,
  errorText,
  inTransaction,
  left,
}: StatementEvent): ExecutionRecord {
  const record = { sql, quotaBytes: quota, leakedFiles: Math.abs(left.files) };
  if (errorText === undefined) return { ...record, ending: 'completed' };
  if (errorCode === undefined) return { ...record, ending: 'disconnected', error: errorText };
  const hasEnded = inTransaction.before && !inTransaction.after;
  return { ...record, ending: 'cancelled', session: hasEnded ? 'transaction ended' : 'usable' };
}

/** A recovered panic, with its value as TiDB logs it. A worker may panic after its statement. */
export function recordOfPanic({ message, errorCode, errorText }: PanicEvent): ExecutionRecord {
  const value = isPanicError(errorCode, errorText)
    ? errorText
    : `[executor:${errorCode}]${errorText}`;
  return { sql: '', quotaBytes: 0, ending: 'cancelled', panics: [{ message, value, stack: '' }] };
}

/** The judge's objection to a record under one rule, if it has one. */
export function objectionTo(
  record: ExecutionRecord,
  rule: ContractRule,
  version?: string,
): StatementViolation | undefined {
  const violation = judge(record, undefined, version).find((each) => each.rule === rule);
  if (violation === undefined) return undefined;
  // A panic has one signature, whether its node or its client reports it.
  const named = rule === 'quota.no-panic' && { variant: folderNameOf(signatureOf(violation)) };
  return { rule, text: violation.observed, expected: violation.expected, ...named };
}
