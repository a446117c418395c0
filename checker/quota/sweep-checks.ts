/** The quota contract, checked against the executions of one query under falling quotas. */

import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import { formatSize } from '../../base/size.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { say } from '../../rules/message.ts';
import { NO_TIME } from '../../rules/violation.ts';
import { type Check, defineCheck, type Findings } from '../check.ts';
import { SUSPICIOUS_LOSSES } from './quota-errors.ts';
import {
  type Execution,
  hasComparedSpill,
  hasKillError,
  hasResult,
  isBreaching,
  type Source,
  type SweepEvidence,
} from './sweep.ts';

export const SWEEP_CHECKS: readonly Check<SweepEvidence>[] = [
  defineCheck('quota.ends', checkEnds),
  defineCheck('quota.same-answer', checkSameAnswer),
  defineCheck('quota.enforced', checkEnforced),
  defineCheck('quota.no-panic', checkNoPanic),
  defineCheck('quota.clean-cancel', checkCleanCancel),
  defineCheck('quota.no-leak.files', checkNoLeak),
  defineCheck('quota.sweep-complete', checkComplete),
];

const KILL_ERROR =
  'the query exceeded its quota but received error 1317 instead of 8175: ' +
  'either the server misreported the cancellation, or another session sent KILL';

const THROTTLED =
  'which throttling allows: set tidb_enable_rate_limit_action to OFF, and sweep again';

export const NO_SPILL_COMPARED = 'no spilled result was compared';

const MIB = 2 ** 20;

type Facts = Pick<Evidence, 'expected' | 'observed'>;

/** Reports that an execution violated a rule. `observed` continues the sentence "the query …". */
function blame(findings: Findings, sweep: SweepEvidence, execution: Execution, facts: Facts): void {
  findings.add(NO_TIME, () => ({
    message: say`${circumstances(execution)}, the query ${facts.observed}`,
    evidence: {
      kind: 'symptom',

      ...facts,
      nodes: [sweep.server],
      statement: { sql: sweep.sql },
    },
  }));
}

function circumstances({ quotaBytes, remedy }: Execution): string {
  const quota = quotaBytes > 0 ? `under a quota of ${formatSize(quotaBytes)}` : 'without a quota';
  return remedy === undefined ? quota : `${quota} with ${remedy}`;
}

function checkEnds(findings: Findings, sweep: SweepEvidence): number {
  const executions = sweep.executions.filter(({ ending }) => ending !== 'interrupted');
  for (const execution of executions) {
    const { ending, error } = execution;
    if (ending === 'timed out') {
      findings.inconclusive(`${circumstances(execution)}, the query timed out: ${error}`);
    } else if (ending === 'hung') {
      const expected = 'a result, a cancellation, or an end after KILL';
      blame(findings, sweep, execution, { expected, observed: `never ended: ${error}` });
    }
  }
  return executions.length;
}

function checkSameAnswer(findings: Findings, sweep: SweepEvidence): number {
  const [reference, ...others] = sweep.executions.filter(({ result }) => result !== undefined);
  if (reference === undefined) return 0;
  const isRepeat = ({ quotaBytes, remedy }: Execution): boolean =>
    quotaBytes === reference.quotaBytes && remedy === reference.remedy;
  const differing = others.filter(
    ({ result }) => result === 'different' || result === 'approximate',
  );
  const isUnstable = differing.some((one) => isRepeat(one) && one.result === 'different');
  for (const execution of differing) {
    const doubt = isUnstable
      ? `its results also differ between two executions ${circumstances(reference)}`
      : whyMayDiffer(execution, reference, sweep);
    const rows = counted(execution.rows ?? 0, 'row');
    const expected = `the ${counted(reference.rows ?? 0, 'row')} that it returned first`;
    const difference =
      execution.rows === reference.rows
        ? `the same number of rows (${execution.rows}), with other values`
        : `${rows} instead of ${expected}`;
    const observed = `returned a different result: ${difference}`;
    if (doubt === undefined) blame(findings, sweep, execution, { expected, observed });
    else findings.inconclusive(`${circumstances(execution)} the result differs, but ${doubt}`);
  }
  const compared = others.filter((execution) => !isRepeat(execution));
  const remarks = [
    compared.length === 0 && 'the query completed under only one quota',
    compared.length > 0 && !hasComparedSpill(sweep.executions) && NO_SPILL_COMPARED,
    reference.ending === 'spilled' && 'the first result also came from a spill',
    others.some(({ result }) => result === 'reordered') &&
      'the order of the rows varied, which is correct only if ORDER BY has ties',
  ];
  findings.note = remarks.filter(Boolean).join('; ');
  return compared.length;
}

/** Why a correct server could have returned this other result; undefined if it could not. */
function whyMayDiffer(execution: Execution, reference: Execution, sweep: SweepEvidence) {
  if (execution.result === 'approximate') {
    return 'only in floating-point columns, letter case or trailing spaces, which can be correct';
  }
  const { constructs, affectsRowCount } = sweep.nondeterminism;
  if (constructs.length === 0) return undefined;
  if (execution.rows !== reference.rows && !affectsRowCount) return undefined;
  const remedy = 'add --deterministic if the query has only one correct result';
  return `that can be correct with ${constructs.join(', ')}: ${remedy}`;
}

/** A cancelled statement has no such bound: its peak includes all responses that were in flight. */
function checkEnforced(findings: Findings, sweep: SweepEvidence): number {
  if (sweep.onlyLogs) {
    findings.note = 'the OOM action of the server is LOG, so it cancels nothing';
    return 0;
  }
  let examined = 0;
  for (const execution of sweep.executions.filter(hasResult)) {
    const { quotaBytes, memoryBytes } = execution;
    if (quotaBytes === 0 || memoryBytes === undefined) continue;
    examined++;
    const allowed = allowedPeak(quotaBytes);
    if (memoryBytes <= allowed) continue;
    const expected = `a cancellation, or a peak of at most ${formatSize(allowed)}`;
    const observed = `held ${formatSize(memoryBytes)} and was not cancelled`;
    if (!sweep.throttles) blame(findings, sweep, execution, { expected, observed });
    else findings.inconclusive(`${circumstances(execution)}, the query ${observed}, ${THROTTLED}`);
  }
  if (examined === 0) findings.note = 'no result under a quota came with its peak memory';
  return examined;
}

/**
 * On a real v8.5.0, under quotas of 1 MiB and more, a statement that completed held at most 1.45
 * times its quota, and at most 7 MiB more than it. A smaller quota may be less than one chunk of
 * rows, so only the second figure applies. The factor also allows for one response just below the
 * quota, together with the somewhat larger copy that an operator makes of it.
 */
function allowedPeak(quotaBytes: number): number {
  return quotaBytes < MIB ? 8 * MIB : 2.25 * quotaBytes + MIB;
}

function checkNoPanic(findings: Findings, sweep: SweepEvidence): number {
  const expected = 'a result, or a cancellation with error 8175';
  for (const execution of sweep.executions) {
    const { ending, error, loggedPanic } = execution;
    if (ending === 'panicked') {
      blame(findings, sweep, execution, { expected, observed: `panicked: error ${error}` });
    } else if (loggedPanic !== undefined) {
      const observed = `${ending === 'cancelled' ? 'was cancelled' : 'ran'}, and the server logged`;
      blame(findings, sweep, execution, { expected, observed: `${observed}: ${loggedPanic}` });
    }
  }
  const { state, remark } = sweep.log;
  if (state === 'doubtful') findings.inconclusive(remark ?? '');
  const breaches = sweep.executions.filter(isBreaching).length;
  if (breaches === 0) return 0;
  findings.note =
    state === 'examined'
      ? "checked from client errors and TiDB's log"
      : `checked from client errors only: ${remark}`;
  return breaches;
}

function checkCleanCancel(findings: Findings, sweep: SweepEvidence): number {
  const expected = 'a cancellation that leaves the connection and its transaction usable';
  const lost = sweep.executions.filter(({ ending }) => ending === 'disconnected');
  // A query that never completed may lose its connection for any reason, such as a proxy's timeout.
  const isRepeatable = lost.length >= SUSPICIOUS_LOSSES && sweep.executions.some(hasResult);
  for (const execution of sweep.executions) {
    const { ending, session, error } = execution;
    const report = (observed: string) => blame(findings, sweep, execution, { expected, observed });
    const doubt = (text: string) => findings.inconclusive(`${circumstances(execution)}, ${text}`);
    if (ending === 'failed') doubt(`the query failed with an unexpected error: ${error}`);
    else if (ending === 'disconnected' && isRepeatable) report('lost its connection');
    else if (ending === 'disconnected') doubt("the connection was lost: see TiDB's log");
    else if (session === 'unusable') report('was cancelled, and its connection became unusable');
    else if (session === 'transaction ended') report('was cancelled, and its transaction ended');
    else if (hasKillError(execution)) doubt(KILL_ERROR);
    else if (isCancelledBelowQuota(execution)) {
      const observed = `was cancelled although it held only ${formatSize(execution.memoryBytes ?? 0)}`;
      blame(findings, sweep, execution, { expected: 'a cancellation only at the quota', observed });
    }
  }
  return lost.length + sweep.executions.filter(({ session }) => session !== undefined).length;
}

/**
 * On a real v8.5.0 every cancelled statement had reached its quota. The margin is for the memory
 * that its session holds besides it.
 */
function isCancelledBelowQuota({ error = '', quotaBytes, memoryBytes = 0 }: Execution): boolean {
  const margin = Math.max(quotaBytes / 10, MIB / 16);
  return (
    error.startsWith(`${ER.MEMORY_EXCEED_FOR_QUERY} `) &&
    memoryBytes > 0 &&
    memoryBytes < quotaBytes - margin
  );
}

function checkNoLeak(findings: Findings, sweep: SweepEvidence): number {
  if (!isExamined(findings, sweep.tmpStorage)) return 0;
  for (const execution of sweep.executions) {
    const { leakedFiles = 0, ending } = execution;
    if (leakedFiles === 0) continue;
    const ended = ending === 'cancelled' ? 'was cancelled' : 'ended';
    const observed = `${ended} and left ${counted(leakedFiles, 'temporary file')} behind`;
    blame(findings, sweep, execution, { expected: 'no new file in tmp-storage-path', observed });
  }
  return sweep.executions.filter(isBreaching).length;
}

function isExamined(findings: Findings, { state, remark = '' }: Source): boolean {
  if (state === 'doubtful') findings.inconclusive(remark);
  findings.note = remark;
  return state === 'examined';
}

function checkComplete(findings: Findings, { executions, abortReason }: SweepEvidence): number {
  const breaches = executions.filter(isBreaching).length;
  if (abortReason !== undefined) findings.inconclusive(abortReason);
  else if (breaches === 0) {
    findings.inconclusive('the query was not seen to exceed any quota, so nothing was tested');
  }
  return breaches;
}
