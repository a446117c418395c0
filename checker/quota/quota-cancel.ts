import { ER, LOCK_RETRY_LIMIT } from '../../base/error-codes.ts';
import { atLeast, hasFeature } from '../../base/releases.ts';
import type { ActionEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import { type Message, say } from '../../rules/message.ts';
import { type StatementViolation, sqlDetail } from '../../rules/statement-violation.ts';
import type { CheckCollector } from '../check.ts';
import { NO_SPACE } from '../errors/errors.ts';
import {
  type Episode,
  type Episodes,
  percentOf,
  reachedLimit,
  reachedQuota,
} from './quota-evidence.ts';
import { blame } from './quota-violation.ts';
import { objectionTo, recordOfStatement } from './simulated-record.ts';

/**
 * Errors of a cancelled statement. Their messages continue, and end with the connection id. `OLD`
 * is used for all limits up to v7.5. Source: TiDB's release notes.
 */
export const OLD = { code: ER.UNKNOWN_ERROR, text: 'Out Of Memory Quota!' };
const SERVER = {
  code: ER.MEMORY_EXCEED_FOR_INSTANCE,
  text:
    'Your query has been cancelled due to exceeding the allowed memory limit for the tidb-server ' +
    'instance and this query is currently using the most memory.',
};
const QUERY = {
  code: ER.MEMORY_EXCEED_FOR_QUERY,
  text:
    'Your query has been cancelled due to exceeding the allowed memory limit for a single SQL ' +
    'query.',
};

/**
 * The errors of a request, which another worker may report before the cancellation is noticed.
 * `errors.explained` checks that each has its cause.
 */
const OTHERS: ReadonlySet<number> = new Set([
  ER.GC_TOO_EARLY,
  ER.PD_SERVER_TIMEOUT,
  ER.TIKV_SERVER_TIMEOUT,
  ER.TIKV_SERVER_BUSY,
  ER.RESOLVE_LOCK_TIMEOUT,
  ER.REGION_UNAVAILABLE,
  ER.TIKV_STALE_COMMAND,
  ER.TIKV_MAX_TIMESTAMP_NOT_SYNCED,
  ER.TIFLASH_SERVER_TIMEOUT,
  ER.TIFLASH_SERVER_BUSY,
]);

const KEY_ERRORS: ReadonlySet<number | undefined> = new Set([
  ER.DUP_ENTRY,
  ER.LOCK_DEADLOCK,
  ER.LOCK_NOWAIT,
  ER.LOCK_WAIT_TIMEOUT,
  ER.WRITE_CONFLICT,
]);

/** Whether it failed because a store refused a key. Other rules check the cause of the refusal. */
export function endedInKeyError({ errorCode, errorText }: StatementEvent): boolean {
  return KEY_ERRORS.has(errorCode) || errorText === LOCK_RETRY_LIMIT.message;
}

/**
 * A cancelled statement fails with the error of its version, which names its connection. Its
 * transaction stays open, for the client to commit or roll back.
 */
export function checkCleanCancel(
  collector: CheckCollector,
  { statements, version }: Episodes,
): number {
  const cancelled = statements.filter(({ cancel }) => cancel !== undefined);
  for (const statement of cancelled) {
    blame(collector, statement, statement.endedUs, cancelViolation(statement, version));
  }
  return cancelled.length;
}

/**
 * What is wrong with the outcome of a cancelled statement, if anything. A statement that
 * exceeds both its own quota and the server limit may report either.
 */
export function cancelViolation(
  statement: StatementEvent,
  version: string,
): StatementViolation | undefined {
  const rule = 'quota.clean-cancel';
  const { errorCode, errorText = '' } = statement;
  const typed = statement.picked ? [SERVER, QUERY] : [QUERY];
  const errors = hasFeature(version, 'typed cancellation') ? typed : [OLD];
  const codes = errors.map(({ code }) => code).join(' or ');
  const expected = `error ${codes}`;
  if (errorCode === undefined) {
    // The result did not need the rows of the worker that was cancelled.
    if (errorText === '' && statement.isCancellationUnread) return undefined;
    const observed = errorText === '' ? 'it succeeded' : errorText;
    return { rule, text: `cancelled, but no error was sent: ${observed}`, expected, observed };
  }
  // A worker was cancelled while it read ahead, and the statement failed on an earlier row.
  if (endedInKeyError(statement) && statement.isCancellationUnread) return undefined;
  const ended = objectionTo(recordOfStatement(statement), rule);
  if (ended !== undefined) return ended;
  // A KILL or a time limit that came first decides the error.
  if (errorCode === statement.killCode && !errors.some(({ code }) => code === errorCode))
    return undefined;
  if (OTHERS.has(errorCode) || NO_SPACE.has(errorText)) return undefined;
  const prefix = `cancelled with error ${errorCode}`;
  const observed = `error ${errorCode}: ${errorText}`;
  const message = errors.find(({ code }) => code === errorCode)?.text;
  if (!message)
    return {
      rule,
      text: `${prefix} instead of ${codes}`,
      expected,
      observed,
      variant: `${errorCode}`,
    };
  const ending = `=${statement.connection}]`;
  if (errorText.startsWith(message) && errorText.endsWith(ending)) return undefined;
  const text = `${prefix}, but with the message of another error or connection: ${errorText}`;
  return { rule, text, expected: `error ${errorCode}: ${message} …${ending}`, observed };
}

/** Actions of the hard limit that are tried before a statement is cancelled. */
const DEGRADING: ReadonlySet<string> = new Set(['rate-limit', 'delegate', 'spill', 'sort-spill']);

/** The soft limit, as a fraction of the quota. */
const SOFT_LIMIT_RATIO = 0.8;
/** An aggregation that holds less than the quota divided by this does not spill. */
const MIN_AGGREGATION_DIVISOR = 5;

/**
 * Milder actions come first. Table readers are throttled one token at a time, and delegate only at
 * their last token or when they have finished. Then operators spill. Only exhausted actions are
 * skipped, and a cancelled statement is no longer throttled. HashAgg spills at its own soft limit,
 * at any time. While the quota is exceeded, some action must be in effect.
 */
export function checkOrder(collector: CheckCollector, { statements, version }: Episodes): number {
  // Before v7.6 a panic stops only its own worker, and the others go on triggering actions.
  const stopsAllWorkers = hasFeature(version, 'typed cancellation');
  for (const statement of statements) {
    if (reachedQuota(statement)) collector.examined['quota.order.no-action']++;
    if (statement.neglects > 0)
      blame(collector, statement, statement.endedUs, lateAction(statement));
    if (statement.steps.some(({ action }) => action === 'log')) checkLogged(collector, statement);
    let cancelled = false;
    for (const action of statement.steps) {
      countAction(collector, action, stopsAllWorkers);
      blame(collector, statement, action.atUs, orderViolation(action, cancelled));
      if (action.action === 'cancel') cancelled = stopsAllWorkers;
    }
  }
  return statements.filter(reachedLimit).length;
}

/** A statement has either the action that logs, or the one that cancels. */
function checkLogged(collector: CheckCollector, statement: Episode): void {
  const { errorCode, errorText = '', picked, endedUs, sql } = statement;
  collector.examined['quota.order.log']++;
  // Before v7.6 the server's limit has the same error as the quota.
  const isOldError = errorText.startsWith(OLD.text) && !picked;
  if (errorCode === QUERY.code || isOldError)
    blame(collector, statement, endedUs, cancelledDespiteLog(sql));
}

export function cancelledDespiteLog(sql: string): StatementViolation {
  const observed = 'cancelled for its quota, although the OOM action is LOG';
  const expected = 'a line in the log, and the statement continues';
  return { rule: 'quota.order.log', text: say`${observed}${sqlDetail(sql)}`, expected, observed };
}

function countAction(
  { examined }: CheckCollector,
  { action, forServer }: ActionEvent,
  stopsAllWorkers: boolean,
): void {
  if (action === 'rate-limit' || action === 'delegate') examined['quota.order.rate-limit']++;
  if (action !== 'cancel') return;
  if (stopsAllWorkers) examined['quota.order.after-cancel']++;
  if (!forServer) examined['quota.order.cancel-last']++;
}

/** Describes a statement that allocated above its quota while no action was in effect. */
function lateAction({ maxConsumed, quota, cancel, sql }: Episode): StatementViolation {
  const reached = say`a statement reached ${percentOf(maxConsumed, quota)} of its ${{ bytes: quota }} quota`;
  const outcome =
    cancel === undefined ? 'with no quota action in effect' : 'before it was cancelled';
  return {
    text: say`${reached} ${outcome}${sqlDetail(sql)}`,
    expected: say`an action as soon as it holds ${{ bytes: quota }}`,
    observed: say`allocations without any action, up to ${{ bytes: maxConsumed }}`,
    rule: 'quota.order.no-action',
  };
}

function orderViolation(event: ActionEvent, cancelled: boolean): StatementViolation | undefined {
  const { action, forServer, untried } = event;
  // TiDB checks the kill signal before it waits for the action mutex. Source: `Tracker.Consume`.
  if (cancelled && !event.wasQueued && DEGRADING.has(action)) {
    const text = `${action} after the statement was cancelled`;
    const expected = 'no action after the cancellation';
    return { text, expected, rule: 'quota.order.after-cancel' };
  }
  if (action !== 'cancel') return rateLimitViolation(event);
  const left = new Set(untried.map((other) => other.action).filter((name) => DEGRADING.has(name)));
  if (forServer || left.size === 0) return undefined;
  const milder = [...left].join(', ');
  const text = `cancelled before trying ${milder} at this breach`;
  return { text, expected: `${milder} first`, rule: 'quota.order.cancel-last' };
}

function rateLimitViolation({
  action,
  tokensLeft = 0,
  isIdle,
}: ActionEvent): StatementViolation | undefined {
  const rule = 'quota.order.rate-limit';
  const expected = 'the rate limit delegates to the next action';
  if (action === 'rate-limit' && isIdle) {
    return { text: 'a table reader was throttled after it had finished', expected, rule };
  }
  if (action === 'rate-limit' && tokensLeft < 2) {
    return { text: "the rate limit destroyed a table reader's last token", expected, rule };
  }
  if (action !== 'delegate' || tokensLeft <= 1) return undefined;
  const text = `the rate limit delegated to the next action with ${tokensLeft} tokens left`;
  return { text, expected: 'the rate limit destroys a token', rule };
}

/**
 * A statement is cancelled only if no milder action could have brought it back under its quota:
 * never while it is below the quota, or while an operator could spill enough.
 *
 * From v6.4 the hard limit is checked before the soft one. So HashAgg, which spills at the soft
 * limit, gets no chance if a single allocation both exceeds the quota and is the first that would
 * have made it spill: one that crosses both limits, or that makes the aggregation large enough to
 * spill. With a small quota, one chunk of rows or one map growth is enough for that.
 */
export function checkNoNeedlessCancel(
  collector: CheckCollector,
  { statements, version }: Episodes,
): number {
  const hardFirst = atLeast(version, [6, 4]);
  for (const statement of statements) {
    const { cancel, sql } = statement;
    const needless = cancel && whyNeedless(cancel, hardFirst);
    if (!needless || followedFailure(statement, cancel)) continue;
    blame(collector, statement, cancel.atUs, {
      rule: 'quota.no-needless-cancel',
      text: say`cancelled ${needless}${sqlDetail(sql)}`,
      expected: 'a cancellation only above the quota, when no spill can help',
      observed: say`cancelled ${needless}`,
    });
  }
  return statements.filter(({ cancel }) => cancel !== undefined).length;
}

/**
 * A statement that fails closes its operators, which release their memory and drop their actions. A
 * worker that was waiting for the action mutex then reaches the cancellation, which does not check
 * the quota again. Source: TiDB `Tracker.Consume`, `PanicOnExceed`.
 */
function followedFailure({ errorText = '' }: Episode, { consumed, quota }: ActionEvent): boolean {
  const isOwnError = [OLD, QUERY].some(({ text }) => errorText.startsWith(text));
  return consumed < quota && errorText !== '' && !isOwnError;
}

/** Whether HashAgg reached its soft limit, large enough to spill, before the quota was exceeded. */
function couldHaveSpilled(
  { crossedFrom = 0, crossedBy = 0, quota }: ActionEvent,
  usage: number,
): boolean {
  const reached = crossedFrom >= Math.trunc(SOFT_LIMIT_RATIO * quota);
  return reached && usage - crossedBy >= Math.trunc(quota / MIN_AGGREGATION_DIVISOR);
}

function whyNeedless(cancel: ActionEvent, hardFirst: boolean): Message | undefined {
  const { consumed, quota } = cancel;
  const untried = cancel.untried.filter(
    ({ action, bytes = 0 }) =>
      DEGRADING.has(action) || !hardFirst || couldHaveSpilled(cancel, bytes),
  );
  const usage = say`${{ bytes: consumed }} tracked, quota ${{ bytes: quota }}`;
  if (consumed < quota) return say`below its quota (${usage})`;
  const bytes = untried.reduce((sum, other) => sum + (other.bytes ?? 0), 0);
  if (consumed - bytes >= quota) return undefined;
  const by = [...new Set(untried.map(({ action }) => action))].join(', ');
  return say`although ${by} could have released ${{ bytes }} (${usage})`;
}
