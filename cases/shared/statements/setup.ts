import { ER } from '../../../base/error-codes.ts';
import { describeSmallLimit } from '../../../checker/progress.ts';
import { errorKindOf, OF_STATEMENT, REJECTIONS } from '../../../checker/statements/error-kinds.ts';
import type { PossibleResponses } from '../../../checker/statements/record.ts';
import { excerptOf } from '../../../checker/statements/violation.ts';
import { classifyFailure, SqlError } from '../../../cluster/shared/errors.ts';
import type { Client } from '../client/client.ts';
import { failureText, isErrorOf } from '../responses.ts';

const RETRY_LIMIT = 200;
const RETRY_PAUSE_US = 3_000_000;
/** Attempts of an invalid statement. A few are allowed, as a node may not know a new table yet. */
const INVALID_LIMIT = 3;
const ALREADY_EXISTS: readonly number[] = [ER.DUP_ENTRY, ER.TABLE_EXISTS_ERROR];

/** A statement of a case's setup, or an INSERT with the number of its rows. */
export type SetupStatement = string | { readonly sql: string; readonly rows: number };

/**
 * Retries a statement until it succeeds. After an attempt with an unknown outcome, a duplicate
 * error counts as success. Rejects when the retries are used up.
 */
export async function executeWithRetry(client: Client, statement: SetupStatement): Promise<void> {
  const { ctx } = client;
  const sql = typeof statement === 'string' ? statement : statement.sql;
  let possible: PossibleResponses =
    typeof statement === 'string' ? { mayBeRefused: true } : { affectedRows: [statement.rows] };
  const mayLag = ctx.source.dialect === 'mysql';
  const lasting = mayLag ? OF_STATEMENT : [...OF_STATEMENT, 'missing table' as const];
  let failure = 'no connection';
  let invalid = 0;
  let tries = 0;
  while (tries < RETRY_LIMIT && invalid < INVALID_LIMIT) {
    if (tries++ > 0) await ctx.sleepUs(RETRY_PAUSE_US);
    const session = await client.open(ctx.nowUs() + RETRY_PAUSE_US);
    if (ctx.stopping()) return;
    if (session === undefined) continue;
    try {
      await session.execute(sql, undefined, client.declaresResponses ? possible : undefined);
      client.succeeded();
      return;
    } catch (error) {
      failure = failureText(error);
      if (!(error instanceof SqlError)) client.drop();
      else if (possible.errors?.includes(error.code)) return;
      if (isErrorOf(error, ...REJECTIONS, 'memory limit')) invalid++;
      // A server may lack a feature, but then it lacks it at the next attempt too.
      if (isErrorOf(error, ...lasting)) possible = { failsWith: error.code };
      if (classifyFailure(error, true) === 'info')
        possible = { ...possible, errors: ALREADY_EXISTS };
    }
  }
  const reason = errorKindOf(failure) === 'memory limit' ? `${describeSmallLimit(failure)}; ` : '';
  throw new Error(`${reason}gave up after ${tries} attempts: ${failure}, in: ${excerptOf(sql)}`);
}
