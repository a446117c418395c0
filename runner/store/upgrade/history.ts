import { VERDICT, type VerdictRecord } from '../../../checker/application/records.ts';
import { EXECUTION, type ExecutionRecord } from '../../../checker/contract/execution.ts';
import { SKIPPED } from '../../../checker/contract/search-log.ts';
import type { Op } from '../../../checker/history.ts';

export function opToFormat2(op: Op): Op {
  if (op.f === VERDICT) return withMessage(op);
  return op.f === EXECUTION || op.f === SKIPPED ? withExcuse(op) : op;
}

/** The violation of an application had only its rendered message. */
function withMessage(op: Op): Op {
  const record = op.value as VerdictRecord;
  if (!('violation' in record)) return op;
  const { cause, message = [cause] } = record.violation;
  return { ...op, value: { ...record, violation: { ...record.violation, message } } };
}

/**
 * Up to 0.4.0, the record of an execution said only that some fault was active. Those releases did
 * not wait for the heal, so such a hang or leak was never decided.
 */
function withExcuse(op: Op): Op {
  const { isNearFault, ...record } = (op.value ?? {}) as ExecutionRecord & {
    isNearFault?: boolean;
  };
  if (!isNearFault) return op;
  const isUndecided = record.ending === 'hung' || record.ending === 'failed';
  const excuse = { symptom: 'lost connection', fault: 'a fault' };
  return { ...op, value: { ...record, excuse, ...(isUndecided && { ending: 'interrupted' }) } };
}
