/**
 * # Statements under memory pressure
 *
 * This file executes every statement that runs under memory pressure, on any target:
 *
 *     the verification, the probe, --memory-mix, generated SQL ─▶ case-query.ts ─┐
 *     the search (../memory/execute/), the scripts of its findings               ├─▶ this file
 *     `wavetank quota`                                                           ┘
 *
 * The executor sets the quota, supervises the statement (`supervisor.ts`), and then examines its
 * session. Each target supplies only a way to observe the statement from outside (`connection.ts`).
 * The outcome is a record for the judge (`checker/contract/judge.ts`). Callers compare results by
 * `result-digest.ts`.
 */
import { ER } from '../../../base/error-codes.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import {
  type ExecutionRecord,
  endingByUsage,
  hasKillError,
  symptomsOf,
} from '../../../checker/contract/execution.ts';
import { MAX_IDLE_SECONDS } from '../../../checker/contract/hangs.ts';
import type { SecondEvent } from '../../../checker/contract/scenario.ts';
import {
  codeOf,
  isOutOfSpace,
  isServerLimit,
  isUntyped,
  quotaEnding,
} from '../../../checker/errors/errors.ts';
import { ConnectionLost, SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { failureText, ignoreFailure } from '../responses.ts';
import type { MeasuredStatement, ObservedConnection, SupervisedSession } from './connection.ts';
import { currentTs, NO_QUOTA, setQuota } from './session-quota.ts';
import { type Overdue, Supervisor, type TimeLimits } from './supervisor.ts';

export interface PressuredStatement<Result> extends MeasuredStatement, TimeLimits {
  send(): Promise<Result>;
  /** Absent: the session keeps its quota. `NO_QUOTA` lifts it. */
  readonly quotaBytes?: number | undefined;
  /** The statements that set that quota, if it is not the session variable. */
  readonly quotaSql?: readonly string[];
  /** The quota that the session gets afterwards instead; by default none. */
  readonly nextQuotaBytes?: number;
  /**
   * If it is cancelled, it will run again under this quota, which the session then gets at once.
   * That execution examines the session, so no other query does.
   */
  readonly retryQuotaBytes?: number | undefined;
  /** Whether an error is a correct response that has nothing to do with memory. */
  mayFailWith?(error: SqlError): boolean;
  /** Starts other work. Resolves to the function that ends it, and tells if it has hung. */
  alongside?(): Promise<() => Promise<Overdue | undefined>>;
}

export interface PressureOutcome<Result> {
  readonly record: ExecutionRecord;
  /** Absent unless it has completed. */
  readonly result?: Result;
  /** The error of the database, if it responded with one. */
  readonly thrown?: unknown;
  readonly tookUs: number;
  readonly allocations?: number | undefined;
  /** Present if the session has that quota now. */
  readonly retryQuotaBytes?: number | undefined;
}

type Ending = Pick<
  ExecutionRecord,
  'ending' | 'error' | 'blocked' | 'spinning' | 'event' | 'session'
>;
type Response<Result> = Ending & Pick<PressureOutcome<Result>, 'result' | 'thrown'>;

const ABANDONED: Ending = { ending: 'interrupted', error: 'its client closed the connection' };

/** Rejects only if the server fails before the statement is sent. */
export async function executeUnderPressure<Result>(
  session: SupervisedSession,
  statement: PressuredStatement<Result>,
): Promise<PressureOutcome<Result>> {
  const { observed: connection } = session;
  const { sql, event, eventAt = 1, quotaBytes, quotaSql } = statement;
  const preparedUs = connection.nowUs();
  const readFigures = await connection.measure(statement, async () => {
    if (event === 'time limit') await session.execute(`SET max_execution_time = ${eventAt}`);
    for (const each of quotaSql ?? []) await session.execute(each);
    if (quotaBytes !== undefined && quotaSql === undefined) await setQuota(session, quotaBytes);
  });
  const wasInTransaction = connection.isInTransaction() === true;
  const endOthers = await statement.alongside?.().catch(async (error: unknown) => {
    await readFigures();
    throw error;
  });
  const { result, thrown, tookUs, isKillPending, ...response } = await supervised(
    session,
    statement,
  );
  const ofOthers = await endOthers?.();
  const isAnswered =
    result !== undefined || (thrown instanceof SqlError && response.event !== 'disconnect');
  const keepsTransaction = wasInTransaction && response.ending !== 'interrupted';
  const retryQuotaBytes = response.ending === 'cancelled' ? statement.retryQuotaBytes : undefined;
  const nextStep = { ...statement, retryQuotaBytes, isKillPending };
  const next = isAnswered && (await examineSession(session, nextStep, keepsTransaction));
  const { allocations, wasForced, ...figures } = await readFigures();
  const reached = response.event ?? eventOf(statement, response, tookUs, wasForced);
  const seen: ExecutionRecord = {
    sql,
    ...figures,
    ...(quotaBytes !== undefined && { quotaBytes: Math.max(0, quotaBytes) }),
    seconds: Math.round(tookUs / 1000) / 1000,
    ...response,
    ...next,
    ...ofOthers,
    ...(reached && { event: reached }),
    ...(isTypeMissing(response, connection) && { lacksType: true }),
  };
  const record = withExcuse({ ...seen, ending: endingByUsage(seen) }, connection, preparedUs);
  return {
    record,
    ...(result !== undefined && { result }),
    thrown,
    tookUs,
    allocations,
    retryQuotaBytes,
  };
}

function isTypeMissing({ error = '' }: Ending, connection: ObservedConnection): boolean {
  const isGeneric = codeOf(error) === ER.UNKNOWN_ERROR;
  return connection.typesCancellations === true && isGeneric && isUntyped(error);
}

/** A fault explains no timeout if the statement has had enough time since. */
export function withExcuse(
  record: ExecutionRecord,
  connection: ObservedConnection,
  fromUs: number,
): ExecutionRecord {
  const lateUs =
    record.ending === 'timed out' ? connection.nowUs() - MAX_IDLE_SECONDS * SECOND_US : 0;
  const excuse = symptomsOf(record)
    .map((symptom) => connection.excuseFor(symptom, Math.max(fromUs, lateUs)))
    .find(Boolean);
  return excuse === undefined ? record : { ...record, excuse };
}

/** Sends the statement, adds its KILL or disconnect, and waits for its end. */
async function supervised<Result>(
  session: SupervisedSession,
  statement: PressuredStatement<Result>,
): Promise<Response<Result> & { readonly tookUs: number; readonly isKillPending: boolean }> {
  const { observed: connection } = session;
  const { event, eventAt = 1 } = statement;
  const supervisor = new Supervisor(connection);
  const interrupts = event === 'KILL' || event === 'disconnect';
  if (interrupts) await supervisor.prepare();
  const fromUs = connection.nowUs();
  const response = statement.send().then(
    (result): Response<Result> => ({ ending: 'completed', result }),
    (thrown: unknown): Response<Result> => {
      const isAbandoned =
        thrown instanceof ConnectionLost && session.wasClosedByClient && event !== 'disconnect';
      return { ...(isAbandoned ? ABANDONED : endingOf(thrown, statement)), thrown };
    },
  );
  const isDue = interrupts && !(await supervisor.endsWithin(response, eventAt * 1000));
  const hasLeft = isDue && event === 'disconnect';
  if (hasLeft) session.close();
  const isReached = isDue && (hasLeft || (await supervisor.kill()));
  const overdue = await (hasLeft
    ? supervisor.awaitRelease(statement)
    : supervisor.awaitResponse(response, statement));
  if (overdue !== undefined) session.close();
  const ended = overdue ?? (await response);
  // Without an acknowledgement, only the statement's error shows that the KILL has arrived.
  const hasArrived = isDue && supervisor.hasUnansweredKill && hasKillError(ended);
  return {
    ...ended,
    ...((isReached || hasArrived) && { event }),
    tookUs: connection.nowUs() - fromUs,
    isKillPending: supervisor.hasUnansweredKill && !hasArrived,
  };
}

export function endingOf(
  thrown: unknown,
  { mayFailWith }: Pick<PressuredStatement<unknown>, 'mayFailWith'> = {},
): Ending {
  const error = failureText(thrown);
  if (thrown instanceof ConnectionLost) return { ending: 'disconnected', error };
  const isAllowed = thrown instanceof SqlError && mayFailWith?.(thrown);
  return { ending: quotaEnding(error, true) ?? (isAllowed ? 'interrupted' : 'failed'), error };
}

type NextStep = Pick<
  PressuredStatement<unknown>,
  'quotaBytes' | 'nextQuotaBytes' | 'retryQuotaBytes' | 'event'
> & { readonly isKillPending?: boolean };

type SessionState = Pick<ExecutionRecord, 'session' | 'nextFailure'>;

/** A statement can also hang in its cleanup, after it has sent its response. */
export async function examineSession(
  session: SupervisedSession,
  statement: NextStep & TimeLimits,
  keepsTransaction: boolean,
): Promise<Overdue | SessionState> {
  const state = sessionState(session, statement, keepsTransaction);
  const overdue = await new Supervisor(session.observed).awaitResponse(state, statement);
  if (overdue !== undefined) session.close();
  return overdue ?? state;
}

/** A kill that was aimed at the statement may arrive just after its end, and hit the next. */
async function sessionState(
  session: SupervisedSession,
  statement: NextStep,
  keepsTransaction: boolean,
  mayBeKilled = statement.isKillPending === true ||
    statement.event === 'time limit' ||
    statement.event === 'server limit',
): Promise<SessionState> {
  const { quotaBytes, nextQuotaBytes = NO_QUOTA, retryQuotaBytes, event } = statement;
  const stateIf = (isOpen: boolean | undefined): SessionState => ({
    session: keepsTransaction && isOpen === false ? 'transaction ended' : 'usable',
  });
  let sql = '';
  const noting: Pick<Session, 'execute'> = {
    execute: (text) => {
      sql = text;
      return session.execute(text);
    },
  };
  try {
    if (quotaBytes !== undefined) await setQuota(noting, retryQuotaBytes ?? nextQuotaBytes);
    if (retryQuotaBytes !== undefined) return stateIf(session.observed.isInTransaction());
    if (event === 'time limit') await noting.execute('SET max_execution_time = 0');
    // Unlike SET, a query notices a kill signal that was left behind.
    if (quotaBytes !== undefined) await currentTs(noting);
    sql = 'COM_PING';
    return stateIf(await session.observed.ping());
  } catch (error) {
    if (error instanceof ConnectionLost)
      return session.wasClosedByClient ? {} : { session: 'closed' };
    ignoreFailure(error);
    if (mayBeKilled) return sessionState(session, statement, keepsTransaction, false);
    return { session: 'unusable', nextFailure: { sql, error: failureText(error) } };
  }
}

/** The event that reached the statement, which may not be the intended one. */
function eventOf(
  { event, eventAt = 1 }: MeasuredStatement,
  { error = '' }: Ending,
  tookUs: number,
  wasForced = false,
): SecondEvent | undefined {
  if (isOutOfSpace(error)) return 'full storage';
  if (isServerLimit(error)) return 'server limit';
  const isTimed = event === 'time limit' || event === 'slow reader';
  return wasForced || (isTimed && tookUs >= eventAt * 1000) ? event : undefined;
}
