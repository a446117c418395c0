/**
 * Checks that the simulated TiDB nodes enforce memory quotas correctly, from what the nodes report
 * about each statement. The rules that can also be checked on real servers are decided by
 * `checker/contract/judge.ts`.
 */

import { counted } from '../../base/counted.ts';
import { cancelsWithoutPanic } from '../../base/releases.ts';
import type { PanicEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import { say } from '../../rules/message.ts';
import { type StatementViolation, sqlDetail } from '../../rules/statement-violation.ts';
import { type Check, type CheckCollector, defineCheck } from '../check.ts';
import { isPanicError, NO_SPACE } from '../errors/errors.ts';
import { checkCleanCancel, checkNoNeedlessCancel, checkOrder, OLD } from './quota-cancel.ts';
import { type Episode, type Episodes, nameOf, reachedLimit } from './quota-evidence.ts';
import { blame } from './quota-violation.ts';
import { checkServerLimit } from './server-limit.ts';
import { objectionTo, recordOfPanic, recordOfStatement } from './simulated-record.ts';

export const QUOTA_CHECKS: readonly Check<Episodes>[] = [
  defineCheck('quota.no-panic', checkNoPanic),
  defineCheck('quota.order', checkOrder),
  defineCheck('quota.overshoot', checkOvershoot),
  defineCheck('quota.clean-cancel', checkCleanCancel),
  defineCheck('quota.no-leak', checkNoLeak),
  defineCheck('quota.audit', checkAudit),
  defineCheck('quota.no-needless-cancel', checkNoNeedlessCancel),
  defineCheck('quota.tmp-storage', checkTmpStorage),
  defineCheck('quota.server-limit', checkServerLimit),
];

/**
 * A finished statement leaves no temporary file, no request in flight, and no token with which its
 * readers could send more. It spilled only when an action required it.
 * Leaked bytes end the run immediately (`memory.baseline`).
 */
function checkNoLeak(collector: CheckCollector, { statements, measured }: Episodes): number {
  for (const statement of statements) {
    const { left, endedUs, sql } = statement;
    if (Object.values(left).every((amount) => amount === 0)) continue;
    for (const leak of leaksOf(statement)) {
      blame(collector, statement, endedUs, { ...leak, text: say`${leak.text}${sqlDetail(sql)}` });
    }
  }
  collector.examined['quota.no-leak.resources'] += measured;
  collector.examined['quota.no-leak.spill'] += statements.filter(
    ({ maxDisk }) => maxDisk > 0,
  ).length;
  return measured;
}

function leaksOf(statement: StatementEvent): StatementViolation[] {
  const { requests, tokens, unasked } = statement.left;
  const leaked: string[] = [];
  if (requests !== 0) leaked.push(counted(requests, 'request'));

  if (tokens !== 0) leaked.push(`${counted(tokens, 'token')} of a table reader's rate limit`);
  const files = objectionTo(recordOfStatement(statement), 'quota.no-leak.files');
  const violations: StatementViolation[] = files
    ? [{ ...files, rule: 'quota.no-leak.resources', site: 'temporary file' }]
    : [];
  if (leaked.length > 0) {
    const text = `leaked ${leaked.join(' and ')}`;
    const expected = 'no request or token is left at its end';
    violations.push({ text, expected, rule: 'quota.no-leak.resources', site: 'reader' });
  }
  if (unasked !== 0) {
    const text = `spilled ${counted(unasked, 'row')} without a spill action`;
    const expected = 'no row is spilled unless an action requests it';
    violations.push({ text, expected, rule: 'quota.no-leak.spill' });
  }
  return violations;
}

/**
 * `tmp-storage-quota` limits all temporary files of a node together. The statement whose write
 * reaches it must fail; concurrent writers fail on their own next writes.
 */
function checkTmpStorage(collector: CheckCollector, { statements }: Episodes): number {
  for (const statement of statements.filter(({ lateWrites }) => lateWrites !== 0)) {
    const wrote = `made ${counted(statement.lateWrites, 'more write')} to temporary files`;
    const text = say`${wrote} after reaching tmp-storage-quota${sqlDetail(statement.sql)}`;
    blame(collector, statement, statement.endedUs, {
      rule: 'quota.tmp-storage',
      text,
      expected: 'the write that reaches tmp-storage-quota fails the statement',
      observed: wrote,
    });
  }
  return statements.filter(
    ({ errorText = '', lateWrites }) => NO_SPACE.has(errorText) || lateWrites > 0,
  ).length;
}

export function isSessionPanic({ errorCode, errorText }: PanicEvent): boolean {
  return isPanicError(errorCode, errorText);
}

/**
 * A quota ends a statement with a specific error, and the session stays usable. In all versions,
 * workers stop through a panic that is recovered and logged. In the old simulated versions it
 * carries a bare string; this is TiDB issue 32624. In v8.5 it carries the typed error that the client
 * receives, and is an ordinary cancellation.
 */
function checkNoPanic(collector: CheckCollector, episodes: Episodes): number {
  const { statements, panics, version, expectsKnownPanic = false } = episodes;
  const known = new Set<string>();
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  for (const panic of panics) {
    const violation = objectionTo(recordOfPanic(panic), 'quota.no-panic', version);
    if (violation === undefined) continue;
    const { atUs, message, errorCode } = panic;
    const statement = ended.get(nameOf(panic));
    if (expectsKnownPanic && isKnownPanic(panic, statement, version)) {
      known.add(nameOf(panic));
      continue;
    }
    blame(collector, statement ?? panic, atUs, {
      ...violation,
      expected: 'its workers stop with the typed error 8175 or 8176',
      observed: `a worker panicked with the generic error ${errorCode}, and logged "${message}"`,
    });
  }
  for (const statement of statements.filter(({ cancel }) => cancel !== undefined)) {
    blame(
      collector,
      statement,
      statement.endedUs,
      objectionTo(recordOfStatement(statement), 'quota.no-panic'),
    );
  }
  collector.skipped['quota.no-panic'] += known.size;
  const accepted = collector.skipped['quota.no-panic'];
  if (accepted > 0) {
    collector.note = `${counted(accepted, 'statement')} ended in the known panic of ${version}`;
  }
  return statements.filter((one) => reachedLimit(one) && !known.has(nameOf(one))).length;
}

/**
 * Whether a panic is the way in which an old version cancels a statement.
 *
 * @param statement undefined if it never ended, because its node was killed
 */
function isKnownPanic(panic: PanicEvent, statement: Episode | undefined, version: string): boolean {
  const { errorCode, errorText, connection } = panic;
  const isCancelled = statement === undefined || statement.cancel !== undefined || statement.picked;
  const isQuotaError = errorCode === OLD.code && errorText === `${OLD.text}[conn_id=${connection}]`;
  return !cancelsWithoutPanic(version) && isCancelled && isQuotaError;
}

/**
 * Reports the memory audit (`cluster/checks/memory/`): operators hold what their trackers count.
 * All other quota checks rely on those trackers.
 */
function checkAudit(collector: CheckCollector, { audit }: Episodes): number {
  if (audit === undefined) return 0;
  const { exemptions } = audit;
  if (exemptions.size > 0)
    collector.note = `not tracked, as in TiDB: ${[...exemptions].join(', ')}`;
  return collector.adopt(audit.collector);
}

function checkOvershoot(collector: CheckCollector, { audit }: Episodes): number {
  return audit === undefined ? 0 : collector.adopt(audit.collector);
}
