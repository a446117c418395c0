import type { SqlValue } from '../generated-sql/records.ts';
import type { Op } from '../history.ts';
import type { ProbeValue } from '../ledger/ledger-ops.ts';
import { withoutHash } from '../ledger/same-result.ts';
import { quotaEnding } from './errors.ts';
import { EXECUTION, type ExecutionRecord } from './execution.ts';

/** The record of an operation that has compared a result under a quota with one without. */
export function comparisonIn(caseName: string, { f, value }: Op): ExecutionRecord | undefined {
  const searches = caseName === 'memory' || caseName === 'ledger';
  if (searches && f === EXECUTION) return upgraded(value as StoredRecord);
  if (caseName === 'ledger') return ofLedger((value ?? {}) as Partial<ProbeValue>);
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

function ofLedger({
  quota,
  answer,
  unlimited,
  diskBytes,
  mismatch,
}: Partial<ProbeValue>): ExecutionRecord | undefined {
  if (answer === undefined || unlimited === undefined) return undefined;
  return {
    sql: mismatch?.statement.sql ?? '',
    quotaBytes: quota ?? 0,
    ending: diskBytes ? 'spilled' : 'completed',
    result: answer === unlimited ? 'same' : 'different',
    difference: `${withoutHash(answer)} instead of ${withoutHash(unlimited)}`,
  };
}

function ofGeneratedSql({ counts = {}, mismatch }: Partial<SqlValue>): ExecutionRecord | undefined {
  if (counts.quota === undefined) return undefined;
  const record = {
    sql: '',
    quotaBytes: 0,
    ending: counts.spilled ? 'spilled' : 'completed',
  } as const;
  if (mismatch?.check !== 'quota' || mismatch.code !== undefined)
    return { ...record, result: 'same' };
  const { sql, observed, expected } = mismatch;
  return { ...record, sql, result: 'different', difference: `${observed} instead of ${expected}` };
}

/**
 * The record of an operation that a memory limit or a panic has ended, for want of a better one.
 */
export function failureIn({ error = '' }: Op): ExecutionRecord | undefined {
  const ending = quotaEnding(error, true);
  return ending && { sql: '', quotaBytes: 0, ending, error };
}
