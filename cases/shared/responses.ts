import { ER } from '../../base/error-codes.ts';
import { type ErrorKind, errorKindOf } from '../../checker/statements/error-kinds.ts';
import { type Datum, toInt } from '../../cluster/shared/datum.ts';
import { ConnectionLost, type Outcome, SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';

/** The server responded, but without the row or the integer that the statement must return. */
export class UnexpectedAnswer extends Error {}

/** Whether the server responded with an error of one of these kinds. */
export function isErrorOf(error: unknown, ...kinds: readonly ErrorKind[]): error is SqlError {
  return (
    error instanceof SqlError && kinds.includes(errorKindOf(failureText(error), error.sqlState))
  );
}

/** Formats a database error for the history: code, then message. Rethrows any other error. */
export function failureText(error: unknown): string {
  if (error instanceof SqlError) return `${error.code} ${error.message}`;
  if (error instanceof ConnectionLost) return `${ER.SERVER_LOST} ${error.message}`;
  if (error instanceof UnexpectedAnswer) return error.message;
  throw error;
}

/** Throws if the statement itself is invalid. That is a defect of the case, and ends the run. */
export function throwIfInvalidStatement(error: unknown): void {
  if (!isErrorOf(error, 'unsupported')) return;
  throw new Error(`the case sent an invalid statement: ${failureText(error)}`);
}

export interface TransactionEnd {
  readonly outcome: Outcome;
  /** Code and text; empty when ok. */
  readonly error: string;
  /** Whether the session can serve the next transaction. */
  readonly sessionUsable: boolean;
}

export const COMMITTED: TransactionEnd = { outcome: 'ok', error: '', sessionUsable: true };

/** Rolls back a failed transaction. Rejects if the error is not a database error. */
export async function giveUp(
  session: Session,
  thrown: unknown,
  outcome: 'fail' | 'info',
): Promise<TransactionEnd> {
  const error = failureText(thrown);
  const isConnected = outcome === 'fail' && !(thrown instanceof ConnectionLost);
  return { outcome, error, sessionUsable: isConnected && (await rollBack(session)) };
}

/** Sends ROLLBACK, and returns whether it succeeded. */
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
 * Reads an integer from a result, whether it arrived as an integer, as a DECIMAL (from SUM) or as a
 * string (from some drivers). Throws {@link UnexpectedAnswer} for NULL, fractions and anything
 * else.
 */
export function integerOf(datum: Datum | undefined): number | bigint {
  const integer = asInteger(datum);
  if (integer !== undefined) return integer;
  throw new UnexpectedAnswer(`expected an integer, got ${String(datum)}`);
}

/** Like `integerOf`, but returns undefined instead of throwing. */
export function asInteger(datum: Datum | undefined): number | bigint | undefined {
  if (typeof datum === 'number' || typeof datum === 'bigint') return datum;
  if (typeof datum === 'string' && /^-?\d+$/.test(datum)) return toInt(BigInt(datum));
  if (typeof datum === 'object' && datum?.kind === 'decimal') {
    const unit = 10n ** BigInt(datum.scale);
    if (datum.unscaled % unit === 0n) return toInt(datum.unscaled / unit);
  }
  return undefined;
}

/** Like `integerOf`, for values far below 2^53. */
export function numberOf(datum: Datum | undefined): number {
  return Number(integerOf(datum));
}

/** Like `integerOf`, but returns null for NULL. */
export function integerOrNull(datum: Datum | undefined): number | bigint | null {
  return datum === null ? null : integerOf(datum);
}

/** For a statement whose failure changes nothing. Rethrows any error but that of the database. */
export function ignoreFailure(error: unknown): undefined {
  failureText(error);
  return undefined;
}

/** A handler that gives undefined for an error with one of these codes, and rethrows any other. */
export function ifDeclared(codes: readonly number[]): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof SqlError && codes.includes(error.code)) return undefined;
    throw error;
  };
}
