/**
 * The contract of a memory quota, checked against the reports of the simulated TiDB nodes on their
 * statements. `client-view.ts` checks the part of it that is visible on real servers.
 */

import type { PanicEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import type { Check, CheckInfo, Findings } from '../check.ts';
import { counted } from '../counted.ts';
import { checkAudit } from './quota-audit.ts';
import { checkCleanCancel, checkNoNeedlessCancel, checkOrder, OLD } from './quota-cancel.ts';
import { isPanicError, NO_SPACE } from './quota-errors.ts';
import {
  amount,
  cancelsWithoutPanic,
  type Episode,
  type Episodes,
  isBreach,
  nameOf,
  percentOf,
  shortSql,
  unstoppable,
} from './quota-evidence.ts';
import { blame, type Problem } from './quota-problem.ts';
import { checkServerLimit } from './server-limit.ts';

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
    rule: 'a statement leaks no file or request, and spills only when an action requests it',
    unit: 'statement',
    run: checkNoLeak,
  },
  {
    name: 'quota.audit',
    rule: 'operators track exactly the memory that they hold, and it counts against the quota',
    unit: 'comparison',
    run: checkAudit,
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

/**
 * A finished statement leaves no temporary file, no request in flight, and no token with which its
 * readers could send more. It spilled only when an action required it.
 * Leaked bytes end the run immediately (`memory.baseline`).
 */
function checkNoLeak(findings: Findings, { statements, measured }: Episodes): number {
  for (const statement of statements) {
    const { left, endedUs, sql } = statement;
    if (Object.values(left).every((amount) => amount === 0)) continue;
    const leaks = leaksOf(left);
    const observed = leaks.map(({ text }) => text).join(', ');
    const text = `${observed}: ${shortSql(sql)}`;
    blame(findings, statement, endedUs, leaks[0] && { ...leaks[0], text, observed });
  }
  return measured;
}

function leaksOf({ requests, files, tokens, unasked }: StatementEvent['left']): Problem[] {
  const leaked: string[] = [];
  if (requests !== 0) leaked.push(counted(requests, 'request'));
  if (files !== 0) leaked.push(counted(files, 'temporary file'));
  if (tokens !== 0) leaked.push(counted(tokens, 'token'));
  const problems: Problem[] = [];
  if (leaked.length > 0) {
    const text = `leaked ${leaked.join(' and ')}`;
    const expected = 'no request, temporary file or token is left at its end';
    problems.push({ text, expected, subRule: 'quota.no-leak.resources' });
  }
  if (unasked !== 0) {
    const text = `spilled ${counted(unasked, 'row')} without a spill action`;
    const expected = 'no row is spilled unless an action requests it';
    problems.push({ text, expected, subRule: 'quota.no-leak.spill' });
  }
  return problems;
}

/**
 * `tmp-storage-quota` limits all temporary files of a node together. The statement whose write
 * reaches it must fail; concurrent writers fail on their own next writes.
 */
function checkTmpStorage(findings: Findings, { statements }: Episodes): number {
  for (const statement of statements.filter(({ lateWrites }) => lateWrites !== 0)) {
    const wrote = `made ${counted(statement.lateWrites, 'more write')} to temporary files`;
    const text = `${wrote} after reaching tmp-storage-quota: ${shortSql(statement.sql)}`;
    blame(findings, statement, statement.endedUs, {
      text,
      expected: 'the write that reaches tmp-storage-quota fails the statement',
      observed: wrote,
    });
  }
  return statements.filter(
    ({ errorText = '', lateWrites }) => NO_SPACE.has(errorText) || lateWrites > 0,
  ).length;
}

/** Actions after which a statement may keep growing. */
const LATE: ReadonlySet<string> = new Set(['log', 'rate-limit']);

/**
 * A statement exceeds its quota by no more than the work in flight at that time: one response per
 * outstanding request, at the size of the largest so far, and one allocation per worker (throttling
 * readers does not stop the workers that merge rows already read). A spill lets the allocations
 * pass that precede its start, and the audit requires that it does start. Any further growth means
 * that a worker could have stopped and did not.
 *
 * There is no bound in three cases: `oom-action=log` stops nothing; a quota below one response and
 * its allocation is exceeded by every step; and a rate limit defers the other actions while it has
 * tokens to destroy.
 */
function checkOvershoot(findings: Findings, { statements }: Episodes): number {
  let examined = 0;
  let unbounded = 0;
  for (const statement of statements) {
    const { quota, maxConsumed, heldBefore, inFlight, steps, cancel } = statement;
    if (quota <= 0 || maxConsumed < quota || maxConsumed === heldBefore) continue;
    // The write buffer may be over the quota from the start. The first growth must then cancel,
    // or request a spill.
    const hasReacted = cancel !== undefined || inFlight.deferred > 0;
    const limit = hasReacted ? Math.max(quota, heldBefore) : quota;
    const others = inFlight.workers - inFlight.operators + inFlight.deferred;
    const allowed = limit + unstoppable(statement) + others * inFlight.largestCharge;
    const step = inFlight.largestAnswer + inFlight.largestCharge;
    const isDeferred = steps.some(({ action }) => LATE.has(action));
    const hasNoBound = quota < step || isDeferred;
    if (maxConsumed > allowed && hasNoBound) {
      unbounded++;
      continue;
    }
    examined++;
    if (maxConsumed <= allowed) continue;
    const atUs = steps.find(({ consumed }) => consumed >= quota)?.atUs ?? statement.endedUs;
    blame(findings, statement, atUs, describeOvershoot(statement, allowed));
  }
  const why = 'oom-action=log, a rate limit or a tiny quota sets no bound';
  const skipped = findings.total('unbounded', unbounded);
  if (skipped > 0) findings.note = `${counted(skipped, 'statement')} not checked: ${why}`;
  return examined;
}

function describeOvershoot(statement: StatementEvent, allowed: number): Problem {
  const { quota, maxConsumed, inFlight } = statement;
  const { answers, largestAnswer, workers, largestCharge, deferred } = inFlight;
  const text =
    `reached ${amount(maxConsumed)}, ${percentOf(maxConsumed, quota)} of its quota of ` +
    `${amount(quota)}; work in flight accounts for at most ${percentOf(allowed, quota)} ` +
    `(pending responses: ${answers} of up to ${amount(largestAnswer)}; ` +
    `workers: ${workers}, each allocating up to ${amount(largestCharge)}` +
    `${deferred > 0 ? `; deferred allocations: ${deferred}` : ''})`;
  return {
    text,
    expected: `a peak of at most ${amount(allowed)}`,
    observed: `a peak of ${amount(maxConsumed)}`,
  };
}

export function isSessionPanic({ errorCode, errorText }: PanicEvent): boolean {
  return isPanicError(errorCode, errorText);
}

/**
 * A quota ends a statement with a specific error, and the session stays usable. In all versions,
 * workers stop through a panic that is recovered and logged. Up to v7.5 it carries a plain string,
 * which the recovering code treats as a crash; this is TiDB issue 32624. From v7.6 it carries the
 * typed error that the client receives, and is an ordinary cancellation.
 */
function checkNoPanic(findings: Findings, episodes: Episodes): number {
  const { statements, panics, version, expectsKnownPanic = false } = episodes;
  const known = new Set<string>();
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const expected = 'error 8175 or 8176, and the session stays usable';
  for (const panic of panics.filter(isSessionPanic)) {
    const { atUs, message, errorCode, errorText } = panic;
    const statement = ended.get(nameOf(panic));
    if (expectsKnownPanic && isKnownPanic(panic, statement, version)) {
      known.add(nameOf(panic));
      continue;
    }
    blame(findings, statement ?? panic, atUs, {
      text: `exceeding the memory quota caused a panic: "${withoutAdvice(errorText)}"`,
      expected: 'its workers stop with the typed error 8175 or 8176',
      observed: `a worker panicked with the generic error ${errorCode}, and logged "${message}"`,
    });
  }
  for (const statement of statements) {
    const { cancel, errorCode, errorText, endedUs } = statement;
    if (cancel === undefined || errorCode !== undefined || errorText === undefined) continue;
    const text = `exceeding the memory quota closed the connection: ${errorText}`;
    blame(findings, statement, endedUs, { text, expected, observed: 'the connection was closed' });
  }
  const accepted = findings.total('known', known.size);
  if (accepted > 0) {
    findings.note = `${counted(accepted, 'statement')} ended in the known panic of ${version}`;
  }
  return statements.filter(isBreach).length;
}

/** A quota error without the advice and the connection id that follow its first sentence. */
function withoutAdvice(errorText: string): string {
  return errorText.replace(/ Please try .*|\[conn(?:_id)?=\d+\]$/, '');
}

/**
 * Whether a panic is the way in which a version before v7.6 cancels a statement.
 *
 * @param statement undefined if it never ended, because its node was killed
 */
function isKnownPanic(panic: PanicEvent, statement: Episode | undefined, version: string): boolean {
  const { errorCode, errorText, connection } = panic;
  const isCancelled = statement === undefined || statement.cancel !== undefined || statement.picked;
  const isQuotaError = errorCode === OLD.code && errorText === `${OLD.text}[conn_id=${connection}]`;
  return !cancelsWithoutPanic(version) && isCancelled && isQuotaError;
}
