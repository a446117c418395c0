import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';

/**
 * The error with the message that the simulated version gives it. Error 1426 is raised where the
 * version is not known, so it has the message of v8.5 until it reaches the session.
 */
export function withVersionWording(error: unknown, { shown }: Profile): unknown {
  const isTooBigPrecision = error instanceof SqlError && error.code === ER.TOO_BIG_PRECISION;
  if (!isTooBigPrecision || shown.usesV85Messages) return error;
  const ofV85 = /^Too-big (precision \d+ specified for) '/;
  return new SqlError(error.code, error.message.replace(ofV85, "Too big $1 column '"));
}
