import { EXECUTION, type ExecutionRecord } from '../contract/execution.ts';
import { quotaEnding } from '../errors/errors.ts';
import { type SqlValue, wrongUnderQuota } from '../generated-sql/records.ts';
import type { Op } from '../history.ts';
import type { ProbeValue } from '../ledger/ledger-ops.ts';
import { comparisonOf } from '../ledger/query-result.ts';

/** The record of an operation that has compared a result under a quota with one without. */
export function comparisonIn(caseName: string, { f, value }: Op): ExecutionRecord | undefined {
  const searches = caseName === 'memory' || caseName === 'ledger';
  if (searches && f === EXECUTION) return value as ExecutionRecord;
  if (caseName === 'ledger') return ofLedger((value ?? {}) as ProbeValue);
  return caseName === 'generated-sql'
    ? ofGeneratedSql((value ?? {}) as Partial<SqlValue>)
    : undefined;
}

function ofLedger(value: ProbeValue): ExecutionRecord | undefined {
  if (value.answer === undefined || value.unlimited === undefined) return undefined;
  return { ...comparisonOf(value), ...(value.diskBytes && { ending: 'spilled' }) };
}

function ofGeneratedSql({ counts = {}, mismatch }: Partial<SqlValue>): ExecutionRecord | undefined {
  if (counts.quota === undefined) return undefined;
  const ending = counts.spilled ? 'spilled' : 'completed';
  const wrong = mismatch && wrongUnderQuota(mismatch);
  return { sql: '', quotaBytes: 0, result: 'same', ...wrong, ending };
}

/**
 * The record of an operation that a memory limit or a panic has ended, for want of a better one.
 */
export function failureIn({ error = '' }: Op): ExecutionRecord | undefined {
  const ending = quotaEnding(error, true);
  return ending && { sql: '', quotaBytes: 0, ending, error };
}
