import { type SqlValue, wrongUnderQuota } from '../generated-sql/records.ts';
import type { Op } from '../history.ts';
import type { ProbeValue } from '../ledger/ledger-ops.ts';
import { comparisonOf } from '../ledger/query-result.ts';
import { quotaEnding } from './errors.ts';
import { EXECUTION, type ExecutionRecord } from './execution.ts';

/** The record of an operation that has compared a result under a quota with one without. */
export function comparisonIn(caseName: string, { f, value }: Op): ExecutionRecord | undefined {
  const searches = caseName === 'memory' || caseName === 'ledger';
  if (searches && f === EXECUTION) return upgraded(value as StoredRecord);
  if (caseName === 'ledger') return ofLedger((value ?? {}) as ProbeValue);
  return caseName === 'generated-sql'
    ? ofGeneratedSql((value ?? {}) as Partial<SqlValue>)
    : undefined;
}

/** Up to 0.4.0, a record says only that some fault was active. */
type StoredRecord = ExecutionRecord & { readonly isNearFault?: boolean };

/** Those releases did not wait for the heal, so such a hang or leak was never decided. */
export function upgraded({ isNearFault, ...record }: StoredRecord): ExecutionRecord {
  if (!isNearFault) return record;
  const isUndecided = record.ending === 'hung' || record.ending === 'failed';
  const excuse = { symptom: 'lost connection', fault: 'a fault' } as const;
  return { ...record, excuse, ...(isUndecided && { ending: 'interrupted' }) };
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
