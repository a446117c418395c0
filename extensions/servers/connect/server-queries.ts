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

/** The first value of a query's result; empty if it is refused. */
export async function textOf(session: Session, sql: string): Promise<string> {
  return String((await rowsOrNone(session, sql))[0]?.[0] ?? '');
}

/** The value of a system variable; empty if the server lacks or hides it. */
export function variableOf(session: Session, name: string): Promise<string> {
  return textOf(session, `SELECT @@${name}`);
}

/** Closes the session once the work has ended. */
export async function inSession<T>(
  opening: Promise<Session>,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const session = await opening;
  return work(session).finally(() => session.close());
}

export function succeeds(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  );
}
