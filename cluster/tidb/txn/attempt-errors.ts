/** The errors that carry their failed attempts, so that `errors.explained` can judge those. */
import { ConnectionLost, SqlError } from '../../shared/errors.ts';
import type { FailedAttempt } from '../../shared/failed-request.ts';

export class RetriesExhausted extends SqlError {
  constructor(
    code: number,
    message: string,
    readonly attempts: readonly FailedAttempt[],
  ) {
    super(code, message);
  }
}

export class CommitUndetermined extends ConnectionLost {
  /** @param attempts those that may have committed the transaction */
  constructor(readonly attempts: readonly FailedAttempt[]) {
    super('execution result undetermined');
  }
}

export function attemptsOf(error: unknown): readonly FailedAttempt[] | undefined {
  const hasAttempts = error instanceof RetriesExhausted || error instanceof CommitUndetermined;
  return hasAttempts ? error.attempts : undefined;
}
