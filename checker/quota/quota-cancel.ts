import type { ActionEvent, PickEvent, StatementEvent } from '../../cluster/tidb/index.ts';
import type { Findings } from '../check.ts';
import {
  amount,
  atLeast,
  blame,
  cancelsWithoutPanic,
  type Episodes,
  isBreach,
  nameOf,
  type QuotaEvidence,
  shortSql,
  unstoppable,
} from './quota-evidence.ts';

/**
 * Errors of a cancelled statement; their texts go on, and end with the connection. This one is of
 * all limits until v7.5. Source: TiDB's release notes.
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
 * Errors that may win the race against the cancel, without anything being wrong: KILL, and stores
 * that could not be reached.
 */
const OTHERS: ReadonlySet<number> = new Set([
  1317, 9001, 9002, 9003, 9004, 9005, 9010, 9011, 9012, 9013,
]);

/** Spilled rows did not fit on disk: that, too, may be first. */
export const NO_SPACE: ReadonlySet<string> = new Set([
  'Out Of Quota For Local Temporary Space!',
  'Out Of Global Storage Quota!',
]);

/**
 * A cancelled statement fails, with the error of its version, which names its connection; and the
 * transaction it ran in is as open as before, for the client to decide.
 */
export function checkCleanCancel(findings: Findings, { statements, version }: Episodes): number {
  const cancelled = statements.filter(({ cancel }) => cancel !== undefined);
  for (const statement of cancelled) {
    blame(findings, statement, statement.endedUs, uncleanliness(statement, version));
  }
  return cancelled.length;
}

/**
 * The defect in the end of a statement that a limit should have ended; or ''. Whether its own quota
 * or the server's limit was first is not asked: one that exceeds both may report either.
 */
export function uncleanliness(statement: StatementEvent, version: string): string {
  const { errorCode, errorText = '', inTransaction } = statement;
  if (errorCode === undefined) {
    const instead = errorText === '' ? 'answered as if nothing had happened' : errorText;
    return `cancelled, but no error was sent: ${instead}`;
  }
  if (inTransaction.before && !inTransaction.after) {
    return 'cancelled, and its transaction was ended with it';
  }
  const typed = statement.picked ? [SERVER, QUERY] : [QUERY];
  const expected = cancelsWithoutPanic(version) ? typed : [OLD];
  if (OTHERS.has(errorCode) || NO_SPACE.has(errorText)) return '';
  const told = `cancelled with error ${errorCode}`;
  const text = expected.find(({ code }) => code === errorCode)?.text;
  if (!text) return `${told} instead of ${expected.map(({ code }) => code).join(' or ')}`;
  if (errorText.startsWith(text) && errorText.endsWith(`=${statement.connection}]`)) return '';
  return `${told}, whose text is that of another error or connection: ${errorText}`;
}

/** Actions of the hard limit that are tried before a statement is cancelled. */
const GENTLE: ReadonlySet<string> = new Set(['rate-limit', 'delegate', 'spill', 'sort-spill']);

/** Where the soft limit lies. */
const SOFT_PART = 0.8;
/** An aggregation that holds a smaller part of the quota does not spill. */
const LEAST_AGGREGATION = 5;

/**
 * Gentler actions come before harsher ones. Readers slow down first, token by token, and give up
 * with the last one, or when they have ended; then operators spill; only exhausted actions are
 * passed over; and a cancelled statement is not slowed down any more. HashAgg spills at a limit of
 * its own, at any time. As long as the quota is exceeded some action is at work.
 */
export function checkOrder(findings: Findings, { statements }: Episodes): number {
  for (const statement of statements) {
    if (statement.neglects > 0) {
      const text = `over its quota, and no action did anything: ${shortSql(statement.sql)}`;
      blame(findings, statement, statement.endedUs, text);
    }
    let cancelled = false;
    for (const action of statement.steps) {
      blame(findings, action, action.atUs, disorder(action, cancelled));
      if (action.action === 'cancel') cancelled = true;
    }
  }
  return statements.filter(isBreach).length;
}

function disorder(event: ActionEvent, cancelled: boolean): string {
  const { action, tokensLeft = 0, isIdle, forServer, untried } = event;
  if (cancelled && GENTLE.has(action)) return `${action} after the statement was cancelled`;
  if (action === 'rate-limit' && isIdle) return 'a reader is slowed down that has ended';
  if (action === 'rate-limit' && tokensLeft < 2) return 'a reader is to give up its last token';
  if (action === 'delegate' && tokensLeft > 1) {
    return `a reader passes on with ${tokensLeft} tokens left`;
  }
  if (action !== 'cancel' || forServer) return '';
  const left = untried.filter((other) => GENTLE.has(other.action)).map((other) => other.action);
  return left.length === 0
    ? ''
    : `cancelled while it could still try ${[...new Set(left)].join(', ')}`;
}

/**
 * A statement is cancelled only if nothing milder could have brought it back under its quota: not
 * while it is below, and not while an operator could spill enough.
 *
 * From v6.4 on the hard limit is asked before the soft one. So HashAgg, which spills at the soft
 * one, gets no chance where the charge that exceeds the quota is the first after which it would
 * have spilled: one that leaps over both limits, or that makes the aggregation large enough to be
 * worth it. Small quotas are within the reach of a leap: a chunk of rows, a map that doubles.
 */
export function checkNoNeedlessCancel(
  findings: Findings,
  { statements, version }: Episodes,
): number {
  const hardFirst = atLeast(version, [6, 4]);
  for (const { cancel, sql } of statements) {
    const needless = cancel && needlessness(cancel, hardFirst);
    if (needless) blame(findings, cancel, cancel.atUs, `cancelled ${needless}: ${shortSql(sql)}`);
  }
  return statements.filter(({ cancel }) => cancel !== undefined).length;
}

/** Whether HashAgg was asked to spill before the quota was exceeded, and could have. */
function wasAsked({ crossedFrom = 0, crossedBy = 0, quota }: ActionEvent, held: number): boolean {
  const reached = crossedFrom >= Math.trunc(SOFT_PART * quota);
  return reached && held - crossedBy >= Math.trunc(quota / LEAST_AGGREGATION);
}

function needlessness(cancel: ActionEvent, hardFirst: boolean): string {
  const { consumed, quota } = cancel;
  const untried = cancel.untried.filter(
    ({ action, bytes = 0 }) => GENTLE.has(action) || !hardFirst || wasAsked(cancel, bytes),
  );
  const held = `${amount(consumed)} held, quota ${amount(quota)}`;
  if (consumed < quota) return `below its quota (${held})`;
  const bytes = untried.reduce((sum, other) => sum + (other.bytes ?? 0), 0);
  if (consumed - bytes >= quota) return '';
  const by = [...new Set(untried.map(({ action }) => action))].join(', ');
  return `though ${by} could have given back ${amount(bytes)} (${held})`;
}

/** A node is looked at every 100 ms, by figures that may be 300 ms old. */
const NEGLECT_US = 1_000_000;
/** v8 gives up a victim that does not end, and picks another. */
const GIVE_UP_US = 60_000_000;

/**
 * A node that holds more than `tidb_server_memory_limit` ends sessions, one at a time, until it
 * does not: the largest that may be ended each time, which does not go on growing and is told why.
 */
export function checkServerLimit(findings: Findings, evidence: QuotaEvidence): number {
  const { statements, picks, neglects, version } = evidence;
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const previous = new Map<string, PickEvent>();
  for (const pick of picks) {
    const wrong = wrongPick(pick, version);
    const before = previous.get(pick.node);
    previous.set(pick.node, pick);
    const isEnding = before && (ended.get(nameOf(before))?.endedUs ?? 0) > pick.atUs;
    const gaveUp = before && pick.atUs - before.atUs >= GIVE_UP_US && atLeast(version, [8, 0]);
    if (isEnding && !gaveUp) {
      wrong.push(
        `picked by the server limit while connection ${before.connection} was being ended`,
      );
    }
    wrong.push(...wrongEnd(pick, ended.get(nameOf(pick)), version));
    for (const text of wrong) blame(findings, pick, pick.atUs, text);
  }
  for (const { node, fromUs, untilUs, limit, heap } of neglects) {
    if (untilUs - fromUs <= NEGLECT_US) continue;
    const held = `held up to ${amount(heap)}, its limit is ${amount(limit)}`;
    const seconds = ((untilUs - fromUs) / 1_000_000).toFixed(1);
    findings.add(fromUs, `${node}: ${held}, and for ${seconds} s no session was ended for it`);
  }
  return picks.length + neglects.length;
}

/** Defects in the choice of a victim. */
function wrongPick({ consumed, peak, exempt, least, rival }: PickEvent, version: string): string[] {
  const wrong: string[] = [];
  if (exempt) wrong.push('picked by the server limit, though it is exempt');
  if (peak < rival) {
    const held = `held ${amount(peak)} at the most, another ${amount(rival)}`;
    wrong.push(`picked by the server limit as the largest, but it ${held}`);
  }
  if (consumed < least && atLeast(version, [8, 0])) {
    const held = `${amount(consumed)}, less than ${amount(least)}`;
    wrong.push(`picked by the server limit, but it held ${held}`);
  }
  return wrong;
}

/** Defects in the end of a victim; one whose node was killed has none. */
function wrongEnd(pick: PickEvent, victim: StatementEvent | undefined, version: string): string[] {
  if (victim === undefined) return [];
  const wrong: string[] = [];
  const allowed = Math.max(pick.peak, pick.consumed + unstoppable(victim));
  if (victim.maxConsumed > allowed) {
    const grown = `from ${amount(pick.consumed)} to ${amount(victim.maxConsumed)}`;
    wrong.push(`went on growing ${grown} after the server limit had picked it`);
  }
  if (victim.errorCode !== undefined || victim.errorText !== undefined) {
    wrong.push(uncleanliness(victim, version));
  } else if (victim.grewPicked && cancelsWithoutPanic(version)) {
    // One that did not grow any more ends as if nothing had happened.
    wrong.push('grew after the server limit had picked it, and was answered');
  }
  return wrong;
}
