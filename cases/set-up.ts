import { classifyFailure, SqlError } from '../cluster/shared/errors.ts';
import { failureText } from './answers.ts';
import { type Client, excerptOf } from './client.ts';

const RETRY_LIMIT = 200;
const RETRY_PAUSE_US = 3_000_000;
/** Tries of a statement that is wrong in itself: a node may not know a new table yet. */
const WRONG_LIMIT = 3;
/** SQLSTATEs of wrong counts, values, keys and names. */
const WRONG_STATES = /^(21|22|23|42)/;
/** A duplicate entry, and a table that exists. */
const ALREADY_THERE: ReadonlySet<number> = new Set([1062, 1050]);

/**
 * Executes until it works. If an earlier try was not answered, it may have worked: then a duplicate
 * says so. Rejects with the statement when it never works.
 */
export async function executeWithRetry(client: Client, sql: string): Promise<void> {
  const { ctx } = client;
  let failure = 'no connection';
  let maybeDone = false;
  let wrong = 0;
  let tries = 0;
  while (tries < RETRY_LIMIT && wrong < WRONG_LIMIT) {
    if (tries++ > 0) await ctx.sleepUs(RETRY_PAUSE_US);
    const session = await client.open(ctx.nowUs() + RETRY_PAUSE_US);
    if (ctx.stopping()) return;
    if (session === undefined) continue;
    try {
      await session.execute(sql);
      client.succeeded();
      return;
    } catch (error) {
      failure = failureText(error);
      if (!(error instanceof SqlError)) client.drop();
      else if (maybeDone && ALREADY_THERE.has(error.code)) return;
      else if (WRONG_STATES.test(error.sqlState)) wrong++;
      maybeDone ||= classifyFailure(error, true) === 'info';
    }
  }
  throw new Error(`gave up after ${tries} tries: ${failure}, in: ${excerptOf(sql)}`);
}
