import { ER } from '../../../base/error-codes.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { executeUnderPressure, type PressureOutcome } from '../../pressure/executor.ts';
import type { ResultDigest } from '../../pressure/result-digest.ts';
import { isCancellation } from '../../pressure/session-quota.ts';
import { ignoreFailure, rollBack } from '../../responses.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from './ample-quota.ts';
import { busySessions } from './busy-sessions.ts';

export interface TrialLimits {
  /** The statement is killed after this time. */
  readonly limitUs: number;
  readonly measuresHeap: boolean;
  /** The statement's peak memory without pressure; absent while that is measured. */
  readonly needBytes?: number;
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
 * Executes a scenario once, on a connection of its own. Rejects with the error of any statement
 * before the one under pressure.
 */
export async function runTrial(
  server: ServerAccess,
  session: PressureSession,
  scenario: Scenario,
  { needBytes, ...limits }: TrialLimits,
): Promise<Observed> {
  const { sql, protocol = 'text', event, eventAt = 1, contents, past } = scenario;
  const readContents = async (): Promise<ResultDigest | undefined> =>
    contents === undefined ? undefined : session.digest(contents, 'text', 0);
  await replayPast(session, scenario);
  const contentsBefore = needBytes === undefined ? await readContents() : undefined;
  const executed = await executeUnderPressure(session, {
    ...scenario,
    ...limits,
    nextQuotaBytes: AMPLE_QUOTA_BYTES,
    send: () => session.digest(sql, protocol, event === 'slow reader' ? eventAt : 0),
    mayFailWith,
    ...(event === 'server limit' && {
      alongside: () => busySessions(server, scenario, needBytes ?? 0),
    }),
  });
  const { session: state, ending } = executed.record;
  // An error here must not lose what the statement itself has shown.
  const isReadable = state === 'usable' && ending !== 'interrupted';
  const contentsAfter = isReadable ? await readContents().catch(ignoreFailure) : undefined;
  if (state !== undefined && past.length > 0) await rollBack(session);
  return { ...executed, contentsBefore, contentsAfter };
}

async function replayPast(session: PressureSession, { settings, past }: Scenario): Promise<void> {
  for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...settings]) await session.execute(sql);
  for (const sql of past) {
    await session.execute(sql).catch((error: unknown) => {
      // A write that is cancelled only sometimes would change the right result.
      if (!isCancellation(error) || !/^SELECT/i.test(sql)) throw error;
    });
  }
}
