import { ConnectionLost, SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';

export function isServerFailure(error: unknown): error is SqlError | ConnectionLost {
  return error instanceof SqlError || error instanceof ConnectionLost;
}

/** The rows of a statement that some versions or accounts cannot run; none if it is refused. */
export async function rowsOrNone(session: Session, sql: string) {
  try {
    return (await session.execute(sql)).rows;
  } catch (error) {
    if (error instanceof SqlError) return [];
    throw error;
  }
}

/** The value of a system variable; empty if the server lacks or hides it. */
export async function variableOf(session: Session, name: string): Promise<string> {
  return String((await rowsOrNone(session, `SELECT @@${name}`))[0]?.[0] ?? '');
}
