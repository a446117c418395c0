/** Compares a session of the search before and after all its statements, rollback included. */

import { ER } from '../../../../base/error-codes.ts';
import type { PressureSession } from '../../../../cases/memory/server-access.ts';
import { NO_QUOTA, setQuota } from '../../../../cases/shared/pressure/session-quota.ts';
import { failureText, ignoreFailure } from '../../../../cases/shared/responses.ts';
import { SMALL_STATEMENT } from '../../../../checker/contract/accounting.ts';
import type { Accounting } from '../../../../checker/contract/execution.ts';
import { codeOf } from '../../../../checker/errors/errors.ts';
import { succeeds } from '../../connect/server-queries.ts';
import { watchSession } from '../evidence/tracked-usage.ts';

/** Resolves to the function that ends the audit. */
export async function auditSession(
  session: PressureSession,
  version: string | undefined,
): Promise<() => Promise<Accounting | undefined>> {
  const hasFitted = (await smallStatementIn(session)) === 'completed';
  const reader = await session.observed.openControl();
  const readKept = reader && (await watchSession(reader, session.observed.id, version));
  return async () => {
    // TiDB counts the write buffer of a transaction until the next one begins.
    const isReset = await succeeds(
      session.execute('BEGIN').then(() => session.execute('ROLLBACK')),
    );
    if (!isReset) return void reader?.close();
    const smallStatement = hasFitted ? await smallStatementIn(session) : undefined;
    const kept = await readKept?.();
    reader?.close();
    return { ...kept, ...(smallStatement && { smallStatement }) };
  };
}

/** Undefined if it fails for another reason than its quota. */
async function smallStatementIn(session: PressureSession): Promise<Accounting['smallStatement']> {
  try {
    await setQuota(session, SMALL_STATEMENT.quotaBytes);
    await session.execute(SMALL_STATEMENT.sql);
    return 'completed';
  } catch (error) {
    return codeOf(failureText(error)) === ER.MEMORY_EXCEED_FOR_QUERY ? 'cancelled' : undefined;
  } finally {
    await setQuota(session, NO_QUOTA).catch(ignoreFailure);
  }
}
