import { ER } from '../../../base/error-codes.ts';
import { beginsWith } from '../../../base/sql-text/kind.ts';
import { judge } from '../../../checker/contract/judge.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { isAnalyze, quotaSteps } from '../../../checker/contract/scenario-sql.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { executeUnderPressure, type PressureOutcome } from '../../shared/pressure/executor.ts';
import { areEqual, digestOf, type ResultDigest } from '../../shared/pressure/result-digest.ts';
import { isCancellation } from '../../shared/pressure/session-quota.ts';
import { KILL_LIMIT_US } from '../../shared/pressure/supervisor.ts';
import { ignoreFailure, rollBack } from '../../shared/responses.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from './ample-quota.ts';
import { busySessions } from './busy-sessions.ts';

export interface TrialLimits {
  /** The statement is killed after this time. */
  readonly limitUs: number;
  readonly measuresHeap: boolean;
  /** The statement's peak memory without pressure; absent while that is measured. */
  readonly needBytes?: number;
  /** Its result without pressure. */
  readonly expected?: ResultDigest | undefined;
  /** Receives its rows, of which otherwise only a digest is kept. */
  readonly onRows?: (result: QueryResult) => void;
}

/** An execution, with the rows of its transaction before and after it. */
export interface Observed extends PressureOutcome<ResultDigest> {
  readonly contentsBefore?: ResultDigest | undefined;
  readonly contentsAfter?: ResultDigest | undefined;
}

/** The locks of a lost session outlive it, and the next one waits for them. */
const LOCK_ERRORS: readonly number[] = [ER.LOCK_WAIT_TIMEOUT, ER.LOCK_DEADLOCK];

export function mayFailWith({ code }: { readonly code: number }): boolean {
  return LOCK_ERRORS.includes(code);
}

/**
 * Executes a scenario on a connection of its own. Rejects with the error of any statement before
 * the one under pressure.
 */
export async function runTrial(
  server: ServerAccess,
  session: PressureSession,
  scenario: Scenario,
  limits: TrialLimits,
): Promise<Observed> {
  const { needBytes, expected } = limits;
  const { contents, past } = scenario;
  const readContents = async (): Promise<ResultDigest | undefined> =>
    contents === undefined ? undefined : session.digest(contents, 'text', 0);
  await replayPast(session, scenario);
  const contentsBefore = needBytes === undefined ? await readContents() : undefined;
  const executed = await untilFlawed(scenario, expected, () =>
    executeOnce(server, session, scenario, limits),
  );
  const { session: state, ending } = executed.record;
  // An error here must not lose what the statement itself has shown.
  const isReadable = state === 'usable' && ending !== 'interrupted';
  const contentsAfter = isReadable ? await readContents().catch(ignoreFailure) : undefined;
  if (state !== undefined && past.length > 0) await rollBack(session);
  return { ...executed, contentsBefore, contentsAfter };
}

/** Of the executions of a scenario in one session, the first that goes wrong, or else the last. */
export async function untilFlawed(
  { executions = 1, isOrdered = false }: Scenario,
  expected: ResultDigest | undefined,
  execute: () => Promise<PressureOutcome<ResultDigest>>,
): Promise<PressureOutcome<ResultDigest>> {
  const isFlawless = ({ record, result }: PressureOutcome<ResultDigest>): boolean =>
    record.session === 'usable' &&
    judge(record).length === 0 &&
    areEqual(result, expected, isOrdered);
  let executed = await execute();
  for (let done = 1; done < executions && isFlawless(executed); done++) executed = await execute();
  return executed;
}

async function executeOnce(
  server: ServerAccess,
  session: PressureSession,
  scenario: Scenario,
  { needBytes = 0, limitUs, measuresHeap, onRows }: TrialLimits,
): Promise<PressureOutcome<ResultDigest>> {
  const { protocol = 'text', event, eventAt = 1 } = scenario;
  const { before, sql } = quotaSteps(scenario);
  const send = async (): Promise<ResultDigest> => {
    if (onRows === undefined)
      return session.digest(sql, protocol, event === 'slow reader' ? eventAt : 0);
    const result = await session.execute(sql);
    onRows(result);
    return digestOf(result);
  };
  try {
    return await executeUnderPressure(session, {
      ...scenario,
      sql,
      limitUs,
      killLimitUs: KILL_LIMIT_US * (server.slowdown ?? 1),
      measuresHeap,
      quotaSql: before,
      nextQuotaBytes: AMPLE_QUOTA_BYTES,
      send,
      mayFailWith,
      ...(event === 'server limit' && {
        alongside: () => busySessions(server, scenario, needBytes),
      }),
    });
  } finally {
    await liftAnalyzeQuota(server, scenario);
  }
}

/** The quota of ANALYZE outlives its session, which may have been lost. */
export async function liftAnalyzeQuota(server: ServerAccess, scenario: Scenario): Promise<void> {
  const other = isAnalyze(scenario.sql) ? await server.connect().catch(ignoreFailure) : undefined;
  if (other === undefined) return;
  for (const sql of quotaSteps(scenario).after) await other.execute(sql).catch(ignoreFailure);
  other.close();
}

async function replayPast(session: PressureSession, scenario: Scenario): Promise<void> {
  const { settings, past } = scenario;
  for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...settings]) await session.execute(sql);
  for (const sql of past) {
    await session.execute(sql).catch((error: unknown) => {
      if (!isCancellation(error) || !mayBeCancelled(sql, scenario)) throw error;
    });
  }
}

/** A write of the past that is cancelled only sometimes would change the right result. */
export function mayBeCancelled(sql: string, { past }: Scenario): boolean {
  const undoneAt = past.findIndex((each) => each.startsWith('ROLLBACK TO'));
  const undone = past.slice(
    past.findIndex((each) => each.startsWith('SAVEPOINT')),
    undoneAt,
  );
  return beginsWith(sql, 'select') || (undoneAt > 0 && undone.includes(sql));
}
