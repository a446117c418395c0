/** The record of a statement under pressure, from what its client and the server's log show. */
import { type ExecutionRecord, isBreaching, wroteToDisk } from '../contract/execution.ts';
import { judge } from '../contract/judge.ts';
import { isOutOfSpace, isServerLimit } from '../errors/errors.ts';
import { isVerification } from '../ledger/ledger-ops.ts';
import {
  distinctActions,
  type PressureAction,
  type PressureRecord,
  type RecordOutcome,
} from './pressure-record.ts';

/**
 * Undefined for a statement that was under no pressure.
 *
 * @param logged its actions according to the log
 */
export function seenRecord(
  execution: ExecutionRecord,
  fromUs: number,
  untilUs: number,
  logged: readonly PressureAction[] = [],
  version?: string,
): PressureRecord | undefined {
  const { sql, quotaBytes, memoryBytes } = execution;
  if (!isBreaching(execution) && logged.length === 0 && !isVerification(sql)) return undefined;
  const outcome = outcomeOf(execution, version);
  const hasFailed = outcome === 'cancelled' || outcome === 'panicked';
  const actions = distinctActions([...logged, ...(hasFailed ? [stopOf(execution, untilUs)] : [])]);
  const atQuota = actions.find(({ reason }) => reason === 'quota');
  // Without a peak, a spill at the soft limit cannot be told from one at the quota.
  const isAbove = memoryBytes ? quotaBytes > 0 && memoryBytes >= quotaBytes : outcome === 'spilled';
  return {
    fromUs,
    untilUs,
    isVerification: isVerification(sql),
    connection: execution.sent?.connection,
    quotaBytes,
    peakBytes: memoryBytes || undefined,
    breachUs: atQuota?.atUs ?? (isAbove ? untilUs : undefined),
    actions,
    hasSpilled: wroteToDisk(execution),
    outcome,
  };
}

/** An expected panic is no violation, but is still counted. */
function outcomeOf(execution: ExecutionRecord, version: string | undefined): RecordOutcome {
  const { ending } = execution;
  const violations = judge(execution, undefined, version);
  if (violations.some(({ kind }) => kind === 'session panic')) return 'panicked';
  const isOwn = ending === 'spilled' || ending === 'cancelled' || ending === 'completed';
  return isOwn ? ending : 'interrupted';
}

/** The limit that its error names. */
function stopOf({ error = '' }: ExecutionRecord, atUs: number): PressureAction {
  if (isOutOfSpace(error)) return { atUs, action: 'full storage', reason: 'storage limit' };
  if (isServerLimit(error)) return { atUs, action: 'kill', reason: 'server limit' };
  return { atUs, action: 'cancel', reason: 'quota' };
}
