import type { ActionEvent, PickEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import type { Findings } from '../check.ts';
import {
  amount,
  atLeast,
  blame,
  cancelsWithoutPanic,
  type Episode,
  type Episodes,
  isBreach,
  nameOf,
  percentOf,
  type QuotaEvidence,
  shortSql,
  unstoppable,
} from './quota-evidence.ts';

/**
 * Errors of a cancelled statement. Their messages continue, and end with the connection id. `OLD`
 * is used for all limits up to v7.5. Source: TiDB's release notes.
 */
const OLD = { code: 1105, text: 'Out Of Memory Quota!' };
const SERVER = {
  code: 8176,
  text:
    'Your query has been cancelled due to exceeding the allowed memory limit for the tidb-server ' +
    'instance and this query is currently using the most memory.',
};
const QUERY = {
  code: 8175,
  text:
    'Your query has been cancelled due to exceeding the allowed memory limit for a single SQL ' +
    'query.',
};

/**
 * Errors that may legitimately win the race against the cancellation: KILL, and unreachable stores.
 */
const OTHERS: ReadonlySet<number> = new Set([
  1317, 9001, 9002, 9003, 9004, 9005, 9010, 9011, 9012, 9013,
]);

/** Errors of a spill that exceeds the disk quota; they may also win that race. */
export const NO_SPACE: ReadonlySet<string> = new Set([
  'Out Of Quota For Local Temporary Space!',
  'Out Of Global Storage Quota!',
]);

/**
 * A cancelled statement fails with the error of its version, which names its connection. Its
 * transaction stays open, for the client to commit or roll back.
 */
export function checkCleanCancel(findings: Findings, { statements, version }: Episodes): number {
  const cancelled = statements.filter(({ cancel }) => cancel !== undefined);
  for (const statement of cancelled) {
    blame(findings, statement, statement.endedUs, cancelProblem(statement, version));
  }
  return cancelled.length;
}

/**
 * What is wrong with the outcome of a cancelled statement; empty if nothing is. A statement that
 * exceeds both its own quota and the server limit may report either.
 */
export function cancelProblem(statement: StatementEvent, version: string): string {
  const { errorCode, errorText = '', inTransaction } = statement;
  if (errorCode === undefined) {
    const instead = errorText === '' ? 'it succeeded' : errorText;
    return `cancelled, but no error was sent: ${instead}`;
  }
  if (inTransaction.before && !inTransaction.after) {
    return 'cancelling the statement also ended its transaction';
  }
  const typed = statement.picked ? [SERVER, QUERY] : [QUERY];
  const expected = cancelsWithoutPanic(version) ? typed : [OLD];
  if (OTHERS.has(errorCode) || NO_SPACE.has(errorText)) return '';
  const prefix = `cancelled with error ${errorCode}`;
  const text = expected.find(({ code }) => code === errorCode)?.text;
  if (!text) return `${prefix} instead of ${expected.map(({ code }) => code).join(' or ')}`;
  if (errorText.startsWith(text) && errorText.endsWith(`=${statement.connection}]`)) return '';
  return `${prefix}, but with the message of another error or connection: ${errorText}`;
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
export function checkOrder(findings: Findings, { statements }: Episodes): number {
  for (const statement of statements) {
    if (statement.neglects > 0)
      blame(findings, statement, statement.endedUs, lateAction(statement));
    let cancelled = false;
    for (const action of statement.steps) {
      blame(findings, action, action.atUs, orderProblem(action, cancelled));
      if (action.action === 'cancel') cancelled = true;
    }
  }
  return statements.filter(isBreach).length;
}

/** Describes a statement that allocated above its quota while no action was in effect. */
function lateAction({ maxConsumed, quota, cancel, sql }: Episode): string {
  const reached = `a statement reached ${percentOf(maxConsumed, quota)} of its ${amount(quota)} quota`;
  const outcome =
    cancel === undefined ? 'with no quota action in effect' : 'before it was cancelled';
  return `${reached} ${outcome}: ${shortSql(sql)}`;
}

function orderProblem(event: ActionEvent, cancelled: boolean): string {
  const { action, tokensLeft = 0, isIdle, forServer, untried } = event;
  if (cancelled && DEGRADING.has(action)) return `${action} after the statement was cancelled`;
  if (action === 'rate-limit' && isIdle)
    return 'a table reader was throttled after it had finished';
  if (action === 'rate-limit' && tokensLeft < 2)
    return "the rate limit destroyed a table reader's last token";
  if (action === 'delegate' && tokensLeft > 1) {
    return `the rate limit delegated to the next action with ${tokensLeft} tokens left`;
  }
  if (action !== 'cancel' || forServer) return '';
  const left = untried.filter((other) => DEGRADING.has(other.action)).map((other) => other.action);
  return left.length === 0 ? '' : `cancelled before trying ${[...new Set(left)].join(', ')}`;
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
  findings: Findings,
  { statements, version }: Episodes,
): number {
  const hardFirst = atLeast(version, [6, 4]);
  for (const { cancel, sql } of statements) {
    const needless = cancel && whyNeedless(cancel, hardFirst);
    if (needless) blame(findings, cancel, cancel.atUs, `cancelled ${needless}: ${shortSql(sql)}`);
  }
  return statements.filter(({ cancel }) => cancel !== undefined).length;
}

/** Whether HashAgg reached its soft limit, large enough to spill, before the quota was exceeded. */
function couldHaveSpilled(
  { crossedFrom = 0, crossedBy = 0, quota }: ActionEvent,
  usage: number,
): boolean {
  const reached = crossedFrom >= Math.trunc(SOFT_LIMIT_RATIO * quota);
  return reached && usage - crossedBy >= Math.trunc(quota / MIN_AGGREGATION_DIVISOR);
}

function whyNeedless(cancel: ActionEvent, hardFirst: boolean): string {
  const { consumed, quota } = cancel;
  const untried = cancel.untried.filter(
    ({ action, bytes = 0 }) =>
      DEGRADING.has(action) || !hardFirst || couldHaveSpilled(cancel, bytes),
  );
  const usage = `${amount(consumed)} tracked, quota ${amount(quota)}`;
  if (consumed < quota) return `below its quota (${usage})`;
  const bytes = untried.reduce((sum, other) => sum + (other.bytes ?? 0), 0);
  if (consumed - bytes >= quota) return '';
  const by = [...new Set(untried.map(({ action }) => action))].join(', ');
  return `although ${by} could have released ${amount(bytes)} (${usage})`;
}

/** The server limit is checked every 100 ms, against statistics that may be 300 ms old. */
const MAX_REACTION_US = 1_000_000;
/** After this time, v8 stops waiting for a victim that does not end and selects another. */
const GIVE_UP_US = 60_000_000;

/**
 * A node above `tidb_server_memory_limit` kills sessions one at a time until it is below. Each
 * victim is the largest eligible session, stops growing, and receives the right error.
 */
export function checkServerLimit(findings: Findings, evidence: QuotaEvidence): number {
  const { statements, picks, neglects, version } = evidence;
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const previous = new Map<string, PickEvent>();
  for (const pick of picks) {
    const problems = victimChoiceProblems(pick, version);
    const before = previous.get(pick.node);
    previous.set(pick.node, pick);
    const isEnding = before && (ended.get(nameOf(before))?.endedUs ?? 0) > pick.atUs;
    const gaveUp = before && pick.atUs - before.atUs >= GIVE_UP_US && atLeast(version, [8, 0]);
    if (isEnding && !gaveUp) {
      problems.push(
        `killed by the server memory limit while connection ${before.connection} was still being killed`,
      );
    }
    problems.push(...victimOutcomeProblems(pick, ended.get(nameOf(pick)), version));
    for (const text of problems) blame(findings, pick, pick.atUs, text);
  }
  for (const { node, fromUs, untilUs, limit, heap } of neglects) {
    if (untilUs - fromUs <= MAX_REACTION_US) continue;
    const usage = `used up to ${amount(heap)} with a limit of ${amount(limit)}`;
    const seconds = ((untilUs - fromUs) / 1_000_000).toFixed(1);
    findings.addWithoutEvidence(
      fromUs,
      `${node}: ${usage}, but killed no session for ${seconds} s`,
    );
  }
  return picks.length + neglects.length;
}

/** Problems with the choice of a victim. */
function victimChoiceProblems(
  { consumed, peak, exempt, least, rival }: PickEvent,
  version: string,
): string[] {
  const problems: string[] = [];
  if (exempt) problems.push('killed by the server memory limit although it is exempt');
  if (peak < rival) {
    const usage = `its peak was ${amount(peak)} and another's was ${amount(rival)}`;
    problems.push(`killed by the server memory limit as the largest session, but ${usage}`);
  }
  if (consumed < least && atLeast(version, [8, 0])) {
    const usage = `${amount(consumed)}, less than the minimum of ${amount(least)}`;
    problems.push(`killed by the server memory limit although it used only ${usage}`);
  }
  return problems;
}

/** Problems with how a victim ended. A victim whose node was killed has none. */
function victimOutcomeProblems(
  pick: PickEvent,
  victim: StatementEvent | undefined,
  version: string,
): string[] {
  if (victim === undefined) return [];
  const problems: string[] = [];
  const allowed = Math.max(pick.peak, pick.consumed + unstoppable(victim));
  if (victim.maxConsumed > allowed) {
    const grown = `from ${amount(pick.consumed)} to ${amount(victim.maxConsumed)}`;
    problems.push(`kept growing ${grown} after the server memory limit had killed it`);
  }
  if (victim.errorCode !== undefined || victim.errorText !== undefined) {
    problems.push(cancelProblem(victim, version));
  } else if (victim.grewPicked && cancelsWithoutPanic(version)) {
    // Only a victim that allocates no more memory may still succeed.
    problems.push(
      'allocated memory after the server memory limit had killed it, and still succeeded',
    );
  }
  return problems;
}
