/** Passes the executions of a sweep to the judge, with what only the whole sweep shows. */

import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { CONTRACT_CHECKS, ContractChecker, under } from '../contract/contract-checker.ts';
import {
  type ExecutionRecord,
  hasKillError,
  hasResult,
  isBreaching,
} from '../contract/execution.ts';
import type { ContractFinding } from '../contract/finding.ts';
import { isClusterError } from '../errors/symptoms.ts';
import { hasComparedSpill, type SweepEvidence } from './sweep.ts';

export const SWEEP_CHECKS = [...CONTRACT_CHECKS, 'quota.sweep-complete'] as const;

export const NO_SPILL_COMPARED = 'no spilled result was compared';

const UNAVAILABLE = 'the cluster may have been unavailable';
const THROTTLED = 'throttling allows that: set tidb_enable_rate_limit_action to OFF, and try again';

export interface CheckedSweep {
  readonly checks: readonly CheckResult[];
  readonly findings: readonly ContractFinding[];
  readonly expectedNext: readonly string[];
}

export function checkSweep(sweep: SweepEvidence): CheckedSweep {
  const contract = new ContractChecker(sweep);
  for (const execution of sweep.executions) {
    const { ending, error = '' } = execution;
    if (ending === 'timed out')
      contract.leaveUndecided('quota.ends', `${under(execution)}the query timed out: ${error}`);
    if (ending === 'failed' && isClusterError(error)) {
      const failed = `${under(execution)}the statement failed with error ${error}`;
      contract.leaveUndecided('quota.clean-cancel', `${failed}, but ${UNAVAILABLE}`);
    }
    contract.add(inContext(execution, sweep), 0);
  }
  for (const record of sweep.alarms ?? []) contract.add(record, 0);
  contract.conclude();
  const remarks: Readonly<Record<string, string>> = {
    'quota.same-answer': remarksOnResults(sweep.executions),
    'quota.enforced': sweep.onlyLogs
      ? 'the OOM action of the server is LOG, so it cancels nothing'
      : '',
  };
  const checks = contract.results(sweep.sources).map((check) => {
    const note = check.verdict === 'valid' && remarks[check.name];
    return note ? { note, ...check } : check;
  });
  const complete = runCheck(defineCheck('quota.sweep-complete', checkComplete), sweep);
  const alarm = contract.alarmResult(1);
  const { groups } = contract;
  return {
    checks: [...checks, ...(alarm.verdict === 'valid' ? [] : [alarm]), complete],
    findings: groups.findings(),
    expectedNext: groups.expectedNext(),
  };
}

/** The query and the server are the user's, so some observations have other explanations. */
function inContext(execution: ExecutionRecord, sweep: SweepEvidence): ExecutionRecord {
  const reference = sweep.executions.find(({ result }) => result === 'reference');
  const resultCaveat = reference && whyMayDiffer(execution, reference, sweep);
  const errorCaveat = whyMayFail(execution, sweep);
  const isOnlyRepeated =
    reference && execution.result === 'same' && isRepeatOf(reference, execution);
  return {
    ...execution,
    ...(isOnlyRepeated && { result: 'reference' }),
    ...(sweep.sources.tmpStorage.state !== 'examined' && { leakedFiles: 0 }),
    // The user asks about this very query, so a throttled one is not just skipped.
    enforcement: sweep.onlyLogs ? 'logs' : 'cancels',
    ...(sweep.throttles && { peakCaveat: THROTTLED }),
    ...(resultCaveat && { resultCaveat }),
    ...(errorCaveat && { errorCaveat }),
  };
}

function isRepeatOf(reference: ExecutionRecord, { quotaBytes, remedy }: ExecutionRecord): boolean {
  return quotaBytes === reference.quotaBytes && remedy === reference.remedy;
}

/** Why a correct server could have returned another result; undefined if it could not. */
function whyMayDiffer(
  execution: ExecutionRecord,
  reference: ExecutionRecord,
  sweep: SweepEvidence,
): string | undefined {
  if (sweep.executions.some((one) => one.result === 'different' && isRepeatOf(reference, one))) {
    return 'its results also differ between two executions under the first quota';
  }
  if (execution.result === 'approximate') {
    return 'only in floating-point columns, letter case or trailing spaces, which can be correct';
  }
  const { constructs, affectsRowCount } = sweep.nondeterminism;
  if (constructs.length === 0) return undefined;
  if (execution.rows !== execution.referenceRows && !affectsRowCount) return undefined;
  const remedy = 'add --deterministic if the query has only one correct result';
  return `that can be correct with ${constructs.join(', ')}: ${remedy}`;
}

/** Errors from 9000 on are those of TiKV, PD and TiFlash. */
const STORAGE_ERROR = /^9\d{3} /;

function whyMayFail(execution: ExecutionRecord, { executions }: SweepEvidence): string | undefined {
  // Above its quota, the query was being cancelled anyway.
  if (hasKillError(execution) && execution.ending === 'failed')
    return 'another session may have sent KILL';
  if (STORAGE_ERROR.test(execution.error ?? '')) return UNAVAILABLE;
  return executions.some(hasResult)
    ? undefined
    : 'the query never completed, so the quota may not be the cause';
}

function remarksOnResults(executions: readonly ExecutionRecord[]): string {
  const [reference, ...others] = executions.filter(({ result }) => result !== undefined);
  if (reference === undefined) return '';
  const hasCompared = others.some((execution) => !isRepeatOf(reference, execution));
  const remarks = [
    !hasCompared && 'the query completed under only one quota',
    hasCompared && !hasComparedSpill(executions) && NO_SPILL_COMPARED,
    reference.ending === 'spilled' && 'the first result also came from a spill',
    others.some(({ result }) => result === 'reordered') &&
      'the order of the rows varied, which is correct only if ORDER BY has ties',
  ];
  return remarks.filter(Boolean).join('; ');
}

function checkComplete(
  collector: CheckCollector,
  { executions, abortReason, emptyTables = [] }: SweepEvidence,
): number {
  const breaches = executions.filter(isBreaching).length;
  if (abortReason !== undefined) collector.inconclusive(abortReason);
  else if (emptyTables.length > 0)
    collector.inconclusive(
      `there are no rows in ${emptyTables.join(', ')}, so the sweep says nothing about your data: ` +
        'insert rows before the query, or use a server that has them',
    );
  else if (breaches === 0)
    collector.inconclusive('the query was not seen to exceed any quota, so nothing was tested');
  return breaches;
}
