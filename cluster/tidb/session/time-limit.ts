import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { TICK_US } from '../statement/expensive-query.ts';
import { interrupt } from '../transaction.ts';
import type { StatementSession } from './statement-session.ts';

/** Runs `body` and interrupts the session's statement if it takes longer than `limitMs`. */
export function* withinMs<T>(limitMs: number, session: StatementSession, body: Wait<T>): Wait<T> {
  const { node, interruption } = session;
  const { process, profile } = node.parts;
  const { nowUs } = process.world;
  const dueUs = Math.ceil((nowUs + limitMs * 1000) / TICK_US) * TICK_US;
  let runs = true;
  process.after(dueUs - nowUs, () => {
    if (runs) interrupt(interruption, timeoutError(profile.memory.quotaError === 'typed'));
  });
  try {
    return yield* body;
  } finally {
    runs = false;
  }
}

/** Versions before v7.6 return the same error as for KILL. */
function timeoutError(typed: boolean): SqlError {
  const text = 'Query execution was interrupted';
  if (!typed) return new SqlError(ER.QUERY_INTERRUPTED, text);
  return new SqlError(ER.QUERY_TIMEOUT, `${text}, maximum statement execution time exceeded`);
}
