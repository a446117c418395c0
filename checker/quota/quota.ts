/**
 * The contract of a memory quota, checked against the reports of the simulated TiDB nodes on their
 * statements. `client-view.ts` checks the part of it that is visible on real servers.
 */

import type { PanicEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import { type Check, type CheckInfo, type Findings, runChecks } from '../check.ts';
import type { CheckResult } from '../checker.ts';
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
  isBreach,
  type QuotaEvidence,
  shortSql,
  unstoppable,
} from './quota-evidence.ts';

export const NO_PANIC: CheckInfo = {
  name: 'quota.no-panic',
  rule: 'a memory quota ends a statement with an error, not with a panic or a lost session',
  unit: 'quota breach',
};

export const CLEAN_CANCEL: CheckInfo = {
  name: 'quota.clean-cancel',
  rule: 'a cancelled statement returns the right error and keeps its transaction open',
  unit: 'cancellation',
};

export const QUOTA_CHECKS: readonly Check<Episodes>[] = [
  { ...NO_PANIC, run: checkNoPanic },
  {
    name: 'quota.order',
    rule: 'a statement is throttled, then spills to disk, and only then is cancelled',
    unit: 'quota breach',
    run: checkOrder,
  },
  {
    name: 'quota.overshoot',
    rule: 'a statement exceeds its quota by no more than the work already in flight',
    unit: 'quota breach',
    run: checkOvershoot,
  },
  { ...CLEAN_CANCEL, run: checkCleanCancel },
  {
    name: 'quota.no-leak',
    rule: 'a statement tracks all memory that it holds, and leaks no file or request',
    unit: 'statement',
    run: checkNoLeak,
  },
  {
    name: 'quota.no-needless-cancel',
    rule: 'no statement is cancelled if spilling to disk could have saved it',
    unit: 'cancellation',
    run: checkNoNeedlessCancel,
  },
  {
    name: 'quota.tmp-storage',
    rule: 'a statement stops writing temporary files once the node reaches tmp-storage-quota',
    unit: 'disk quota breach',
    run: checkTmpStorage,
  },
  {
    name: 'quota.server-limit',
    rule: 'a node above its memory limit cancels its largest sessions, one at a time',
    unit: 'server limit breach',
    run: checkServerLimit,
  },
];

/** Runs all quota checks. Never throws. */
export function checkQuota(evidence: QuotaEvidence): CheckResult[] {
  const episodes = evidence.measured === 0 ? 'no statement held any memory' : episodesOf(evidence);
  return runChecks(QUOTA_CHECKS, episodes);
}

/**
 * Of a statement that has ended no file is left, no request that a store is still working on, and
 * no token that would have let its readers ask for more. It charged all that it held, and wrote to
 * disk only while it was asked to. Bytes that are left end the run at once (`memory.baseline`).
 */
function checkNoLeak(findings: Findings, { statements, measured }: Episodes): number {
  for (const statement of statements) {
    const { left, endedUs, sql } = statement;
    if (Object.values(left).every((amount) => amount === 0)) continue;
    blame(findings, statement, endedUs, `${toldOf(left)}: ${shortSql(sql)}`);
  }
  return measured;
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
function checkTmpStorage(findings: Findings, { statements }: Episodes): number {
  for (const statement of statements.filter(({ lateWrites }) => lateWrites !== 0)) {
    const wrote = `wrote to its files ${statement.lateWrites} times more`;
    const text = `${wrote} after they had come to tmp-storage-quota: ${shortSql(statement.sql)}`;
    blame(findings, statement, statement.endedUs, text);
  }
  return statements.filter(
    ({ errorText = '', lateWrites }) => NO_SPACE.has(errorText) || lateWrites > 0,
  ).length;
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
function checkOvershoot(findings: Findings, { statements }: Episodes): number {
  let examined = 0;
  let unbounded = 0;
  for (const statement of statements) {
    const { quota, maxConsumed, heldBefore, inFlight, steps, cancel } = statement;
    if (quota <= 0 || maxConsumed < quota || maxConsumed === heldBefore) continue;
    // The write buffer may be over the quota from the start. The first growth must then cancel.
    const limit = cancel === undefined ? quota : Math.max(quota, heldBefore);
    const others = inFlight.workers - inFlight.operators;
    const allowed = limit + unstoppable(statement) + others * inFlight.largestCharge;
    const step = inFlight.largestAnswer + inFlight.largestCharge;
    const hasNoBound = quota < step || steps.some(({ action }) => LATE.has(action));
    if (maxConsumed > allowed && hasNoBound) {
      unbounded++;
      continue;
    }
    examined++;
    if (maxConsumed <= allowed) continue;
    const atUs = steps.find(({ consumed }) => consumed >= quota)?.atUs ?? statement.endedUs;
    blame(findings, statement, atUs, tell(statement, allowed));
  }
  const why = 'oom-action=log, a rate limit or a quota below one chunk sets no bound';
  if (unbounded > 0) findings.note = `${counted(unbounded, 'statement')} not checked: ${why}`;
  return examined;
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
function checkNoPanic(findings: Findings, { statements, panics }: Episodes): number {
  for (const panic of panics.filter(isSessionPanic)) {
    const { atUs, message } = panic;
    blame(findings, panic, atUs, `a quota ended a worker by a panic, logged as "${message}"`);
  }
  for (const statement of statements) {
    const { cancel, errorCode, errorText, endedUs } = statement;
    if (cancel === undefined || errorCode !== undefined || errorText === undefined) continue;
    blame(findings, statement, endedUs, `a quota lost the connection: ${errorText}`);
  }
  return statements.filter(isBreach).length;
}
