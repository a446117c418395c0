import { SECOND_US } from '../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { NO_RESPONSE } from '../../../checker/errors/symptoms.ts';
import { type ErrorKind, REJECTIONS } from '../../../checker/statements/error-kinds.ts';
import type { PossibleResponses } from '../../../checker/statements/record.ts';
import { ConnectionLost, type SqlError } from '../../../cluster/shared/errors.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { isErrorOf } from '../responses.ts';
import type { CaseSession, SupervisedSession } from './connection.ts';
import { executeUnderPressure, type PressuredStatement, type PressureOutcome } from './executor.ts';
import { setQuota } from './session-quota.ts';

/** Long enough for a verification over millions of rows. */
export const STATEMENT_LIMIT_US = 120 * SECOND_US;

/** Errors that have nothing to do with memory. The statement's own verdict covers them. */
const UNRELATED: readonly ErrorKind[] = [
  ...REJECTIONS,
  'lock conflict',
  'schema conflict',
  'time limit',
  'unavailable snapshot',
];

export interface QueryPressure
  extends Pick<PressuredStatement<QueryResult>, 'quotaBytes' | 'nextQuotaBytes' | 'mayFailWith'>,
    Pick<ExecutionRecord, 'needBytes'> {
  readonly possible?: PossibleResponses;
}

export type QueryOutcome = Partial<
  Pick<PressureOutcome<QueryResult>, 'record' | 'result' | 'thrown'>
>;

/** Executes a statement of a workload, and passes it to the judge. It may not have a result. */
export function tryUnderPressure(
  session: CaseSession,
  sql: string,
  pressure: QueryPressure = {},
): Promise<QueryOutcome> {
  const work = (): Promise<QueryOutcome> => executeAndReport(session, sql, pressure);
  return session.withoutPauses?.(work) ?? work();
}

async function executeAndReport(
  session: CaseSession,
  sql: string,
  { needBytes, possible, ...pressure }: QueryPressure,
): Promise<QueryOutcome> {
  const send = (): Promise<QueryResult> => session.execute(sql, undefined, possible);
  if (!isObserved(session)) {
    if (pressure.quotaBytes !== undefined) await setQuota(session, pressure.quotaBytes);
    return send().then(
      (result) => ({ result }),
      (thrown: unknown) => ({ thrown }),
    );
  }
  const limits = { limitUs: STATEMENT_LIMIT_US, isPatient: true };
  const running = executeUnderPressure(session, { sql, send, mayFailWith, ...limits, ...pressure });
  await session.observed.report(
    running.then(({ record }) => ({ ...record, ...(needBytes && { needBytes }) })),
  );
  const executed = await running;
  const hasResponse = executed.result !== undefined || executed.thrown !== undefined;
  return hasResponse ? executed : { ...executed, thrown: new ConnectionLost(NO_RESPONSE) };
}

export type MeasuredResult = QueryResult & Pick<ExecutionRecord, 'memoryBytes' | 'diskBytes'>;

/** Like `tryUnderPressure`, but it rejects as the session would. */
export async function queryUnderPressure(
  ...query: Parameters<typeof tryUnderPressure>
): Promise<MeasuredResult> {
  const { record, result, thrown } = await tryUnderPressure(...query);
  if (result === undefined) throw thrown;
  return { ...result, memoryBytes: record?.memoryBytes ?? 0, diskBytes: record?.diskBytes ?? 0 };
}

function isObserved(session: CaseSession): session is SupervisedSession {
  return session.observed !== undefined;
}

function mayFailWith(error: SqlError): boolean {
  return isErrorOf(error, ...UNRELATED);
}
