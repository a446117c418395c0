import { type Datum, toInt } from '../cluster/shared/datum.ts';
import { ConnectionLost, type Outcome, SqlError } from '../cluster/shared/errors.ts';
import type { Session } from '../cluster/shared/session.ts';

/** Code that MySQL clients report when the connection breaks during a statement. */
const CR_SERVER_LOST = 2013;

/** Errors of a statement that is wrong or unknown there: sent again, it gets them again. */
const WRONG_STATEMENT: ReadonlySet<number> = new Set([1064, 1235, 1305]);

/** The server answered, but without the row or the integer that the statement must return. */
export class UnexpectedAnswer extends Error {}

/** A database's failure in a history: code, then message. Throws errors of the harness again. */
export function failureText(error: unknown): string {
  if (error instanceof SqlError) return `${error.code} ${error.message}`;
  if (error instanceof ConnectionLost) return `${CR_SERVER_LOST} ${error.message}`;
  if (error instanceof UnexpectedAnswer) return error.message;
  throw error;
}

/** Throws for a statement with a mistake, which ends the run: it is a defect of the case. */
export function demandNoMistake(error: unknown): void {
  if (!(error instanceof SqlError && WRONG_STATEMENT.has(error.code))) return;
  throw new Error(`the case sent a wrong statement: ${failureText(error)}`);
}

export interface TransactionEnd {
  readonly outcome: Outcome;
  /** Code and text; empty when ok. */
  readonly error: string;
  /** Whether the session can serve the next transaction. */
  readonly sessionUsable: boolean;
}

export const COMMITTED: TransactionEnd = { outcome: 'ok', error: '', sessionUsable: true };

/** Ends a transaction that failed. Rejects if the error is not the database's. */
export async function giveUp(
  session: Session,
  thrown: unknown,
  outcome: 'fail' | 'info',
): Promise<TransactionEnd> {
  const error = failureText(thrown);
  const answered = outcome === 'fail' && !(thrown instanceof ConnectionLost);
  return { outcome, error, sessionUsable: answered && (await rollBack(session)) };
}

/** Sends ROLLBACK; whether the session answered it. */
export async function rollBack(session: Session): Promise<boolean> {
  try {
    await session.execute('ROLLBACK');
    return true;
  } catch (error) {
    if (error instanceof SqlError || error instanceof ConnectionLost) return false;
    throw error;
  }
}

/**
 * An integer out of a result, whether it came as an integer, as the DECIMAL that SUM gives, or as
 * text (drivers do that with both). Throws {@link UnexpectedAnswer} for NULL, fractions and
 * anything else.
 */
export function integerOf(datum: Datum | undefined): number | bigint {
  if (typeof datum === 'number' || typeof datum === 'bigint') return datum;
  if (typeof datum === 'string' && /^-?\d+$/.test(datum)) return toInt(BigInt(datum));
  if (typeof datum === 'object' && datum?.kind === 'decimal') {
    const unit = 10n ** BigInt(datum.scale);
    if (datum.unscaled % unit === 0n) return toInt(datum.unscaled / unit);
  }
  throw new UnexpectedAnswer(`an integer was expected, not ${String(datum)}`);
}

/** Same, of one that stays far below 2^53. */
export function numberOf(datum: Datum | undefined): number {
  return Number(integerOf(datum));
}

/** Same, with NULL as null. */
export function integerOrNull(datum: Datum | undefined): number | bigint | null {
  return datum === null ? null : integerOf(datum);
}
