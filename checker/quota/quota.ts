/**
 * The contract of a memory quota, judged by the reports of TiDB nodes on their statements.
 *
 * | check | rule |
 * |---|---|
 * | `quota.no-panic` | a quota ends a worker by an error that says so, and loses no connection |
 * | `quota.order` | gentler actions are exhausted before harsher ones, tokens go one by one |
 * | `quota.overshoot` | the quota is exceeded by no more than the work already under way |
 * | `quota.clean-cancel` | a cancelled statement ends with the right error, its transaction open |
 * | `quota.no-leak` | a statement charges all that it holds, and leaves no file and no request |
 * | `quota.no-needless-cancel` | no statement is cancelled that spilling could have saved |
 * | `quota.tmp-storage` | no statement writes on once its node's files have come to their quota |
 * | `quota.server-limit` | a node above its limit ends the largest session, one at a time |
 *
 * A run in which no statement comes over its quota has nothing to show of most of it. It is valid
 * all the same, and says so in a note: each statement was measured, and none exceeded its quota.
 * Only where no statement was measured at all nothing can be said.
 */

import type { PanicEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import type { CheckResult } from '../checker.ts';
import { type Findings, runChecks } from '../findings.ts';
import {
  checkCleanCancel,
  checkNoNeedlessCancel,
  checkOrder,
  checkServerLimit,
  NO_SPACE,
} from './quota-cancel.ts';
import {
  amount,
  blame,
  type Episodes,
  episodesOf,
  type QuotaEvidence,
  shortSql,
  unstoppable,
} from './quota-evidence.ts';

const CHECKS = {
  'quota.no-panic': checkNoPanic,
  'quota.order': checkOrder,
  'quota.overshoot': checkOvershoot,
  'quota.clean-cancel': checkCleanCancel,
  'quota.no-leak': checkNoLeak,
  'quota.no-needless-cancel': checkNoNeedlessCancel,
  'quota.tmp-storage': checkTmpStorage,
  'quota.server-limit': checkServerLimit,
};

/** Judges all rules, in the order of the table above. Never throws. */
export function checkQuota(evidence: QuotaEvidence): CheckResult[] {
  const { measured, statements } = evidence;
  if (measured === 0) return runChecks<Episodes>(CHECKS, 'no statement held any memory');
  const over = statements.filter(({ quota, maxConsumed }) => quota > 0 && maxConsumed >= quota);
  const of = `of ${measured} statements that held memory`;
  const note =
    over.length === 0 ? `none ${of} came over its quota` : `${over.length} ${of} came over`;
  return runChecks(CHECKS, episodesOf(evidence)).map((result) =>
    result.verdict === 'valid' ? { ...result, note: result.note ?? note } : result,
  );
}

/**
 * Of a statement that has ended no file is left, no request that a store is still working on, and
 * no token that would have let its readers ask for more. It charged all that it held, and wrote to
 * disk only while it was asked to. Bytes that are left end the run at once (`memory.baseline`).
 */
function checkNoLeak(findings: Findings, { statements }: Episodes): void {
  for (const statement of statements) {
    const { left, endedUs, sql } = statement;
    if (Object.values(left).every((amount) => amount === 0)) continue;
    blame(findings, statement, endedUs, `${toldOf(left)}: ${shortSql(sql)}`);
  }
}

function toldOf({ requests, files, tokens, uncharged, unasked }: StatementEvent['left']): string {
  const behind = [
    counted(requests, 'request'),
    counted(files, 'temporary file'),
    counted(tokens, 'token'),
  ].filter((part) => part !== '');
  return [
    behind.length === 0 ? '' : `left ${behind.join(' and ')} behind`,
    uncharged === 0 ? '' : `had charged ${amount(uncharged)} too little or too much`,
    unasked === 0 ? '' : `wrote ${counted(unasked, 'row')} to disk unasked`,
  ]
    .filter((part) => part !== '')
    .join(', ');
}

/** Empty for none. */
function counted(n: number, noun: string): string {
  return n === 0 ? '' : `${n} ${noun}${n === 1 ? '' : 's'}`;
}

/**
 * `tmp-storage-quota` holds for all files of a node together: whose write comes to it is ended by
 * that. Others that are writing at the same moment are ended by their own writes.
 */
function checkTmpStorage(findings: Findings, { statements }: Episodes): void {
  for (const statement of statements.filter(({ lateWrites }) => lateWrites !== 0)) {
    const wrote = `wrote to its files ${statement.lateWrites} times more`;
    const text = `${wrote} after they had come to tmp-storage-quota: ${shortSql(statement.sql)}`;
    blame(findings, statement, statement.endedUs, text);
  }
}

/** Actions after which a statement may go on to grow. */
const LATE: ReadonlySet<string> = new Set(['log', 'rate-limit']);

/**
 * A quota is exceeded by no more than the work under way when that was noticed: answers that
 * stores had been asked for, each as large as the largest that came, and one charge of each
 * worker, since readers that slow down do not stop the workers that merge rows already read.
 * Growth beyond means that a worker could have stopped and did not. `oom-action=log` asks none to
 * stop, and a quota below one answer and its charge is exceeded by each step, which bounds
 * nothing. A rate limit keeps the other actions back while it has tokens to destroy, however much
 * is held by then.
 */
function checkOvershoot(findings: Findings, { statements }: Episodes): void {
  let unbounded = 0;
  for (const statement of statements) {
    const { quota, maxConsumed, inFlight, steps } = statement;
    const others = inFlight.workers - inFlight.operators;
    const allowed = quota + unstoppable(statement) + others * inFlight.largestCharge;
    const step = inFlight.largestAnswer + inFlight.largestCharge;
    if (maxConsumed <= allowed) continue;
    if (quota < Math.max(1, step) || steps.some(({ action }) => LATE.has(action))) {
      if (quota > 0) unbounded++;
      continue;
    }
    const atUs = steps.find(({ consumed }) => consumed >= quota)?.atUs ?? statement.endedUs;
    blame(findings, statement, atUs, tell(statement, allowed));
  }
  const why = 'a log, a rate limit or a quota below one step sets no bound';
  if (unbounded > 0) findings.note = `not judged: ${unbounded} statements, where ${why}`;
}

function tell(statement: StatementEvent, allowed: number): string {
  const { quota, maxConsumed, inFlight } = statement;
  const { answers, largestAnswer, workers, largestCharge } = inFlight;
  const part = (bytes: number): string => `${Math.floor((bytes / quota) * 100)} %`;
  return (
    `held ${amount(maxConsumed)}, ${part(maxConsumed)} of its quota of ` +
    `${amount(quota)}; work already under way allows ${part(allowed)} ` +
    `(answers awaited: ${answers} of up to ${amount(largestAnswer)}; ` +
    `workers: ${workers}, each in one charge of up to ${amount(largestCharge)})`
  );
}

/** Errors that say which memory limit a statement was cancelled for, from v7.6 on. */
const TYPED: ReadonlySet<number> = new Set([8175, 8176]);

/** A full disk is none: it is no matter of memory, and has no type in any version. */
export function isSessionPanic({ errorCode, errorText }: PanicEvent): boolean {
  return !TYPED.has(errorCode) && !NO_SPACE.has(errorText);
}

/**
 * A quota ends a statement by an error that says so, and the session goes on. Workers of all
 * versions stop by a panic that is recovered and logged. Until v7.5 it carries a bare text, which
 * the recovering code takes for a defect; TiDB's #32624 was reported as just that. From v7.6 on it
 * carries the typed error that the client gets, and is a cancel like any other.
 */
function checkNoPanic(findings: Findings, { statements, panics }: Episodes): void {
  for (const panic of panics.filter(isSessionPanic)) {
    const { atUs, message } = panic;
    blame(findings, panic, atUs, `a quota ended a worker by a panic, logged as "${message}"`);
  }
  for (const statement of statements) {
    const { cancel, errorCode, errorText, endedUs } = statement;
    if (cancel === undefined || errorCode !== undefined || errorText === undefined) continue;
    blame(findings, statement, endedUs, `a quota lost the connection: ${errorText}`);
  }
}
