import { UsageError } from '../../base/usage-error.ts';
import { Supervisor } from '../../cases/shared/pressure/supervisor.ts';
import { failureText } from '../../cases/shared/responses.ts';
import { REDACTED, redactError } from '../../checker/contract/redact.ts';
import { Interrupted } from '../../runner/phases/interrupted.ts';
import { warn } from '../../runner/run/warn.ts';
import { withMarks } from '../servers/connect/table-marks.ts';
import { TestDatabase } from '../servers/connect/test-database.ts';
import { Connection, type Limits, timeLimitsOf, withAdvice } from './connection.ts';
import type { SweepTarget } from './inspect-server.ts';
import type { LocatedStatement } from './query-file.ts';

/** The error of the simulation for SQL that it lacks. */
const NOT_SIMULATED = /^1235 /;

/** Runs the setup statements in Wavetank's own database, then `work`, and drops the tables. */
export async function withSetup(
  target: SweepTarget,
  setup: readonly LocatedStatement[],
  limits: Limits,
  work: { run(): Promise<void>; readonly hasHung: boolean },
): Promise<void> {
  const { source, database: name } = target;
  if (setup.length === 0 || name === undefined) return work.run();
  let database: TestDatabase | undefined;
  try {
    const session = await source.connect();
    database = await TestDatabase.acquire(source, session, name);
    await database.dropTables(session);
    session.close();
    const marked = setup.map((statement) => ({
      ...statement,
      sql: withMarks(statement.sql, name),
    }));
    const connection = await Connection.open(target);
    await connection.session.execute('SET SESSION autocommit = 1');
    await runAll(target, connection, marked, limits).finally(() => connection.session.close());
    await work.run();
  } finally {
    // DROP TABLE would wait for the metadata lock of a statement that hangs.
    const isReleased = await database?.release(work.hasHung ? 'owner' : 'everything');
    if (isReleased === false || work.hasHung) {
      warn(`database ${name} remains on ${target.name}: drop it when no statement uses it`);
    }
    source.close();
  }
}

/** Throws a `UsageError` for the first statement that does not succeed. */
export async function runAll(
  target: SweepTarget,
  connection: Connection,
  statements: readonly LocatedStatement[],
  limits: Limits,
): Promise<void> {
  for (const statement of statements) {
    if (limits.stop.aborted)
      throw new Interrupted('interrupted in the setup: no statement was running');
    const response = connection.send(statement.sql).then(() => undefined, failureText);
    const overdue = await new Supervisor(connection).awaitResponse(response, timeLimitsOf(limits));
    if (overdue?.ending === 'interrupted')
      throw new Interrupted(`interrupted in the setup: ${overdue.error}`);
    const error = overdue?.error ?? (await response);
    if (error !== undefined) throw failureOf(target, statement, withAdvice(redactError(error)));
  }
}

/** A statement of the file that cannot run on a target, whatever its quota. */
export function failureOf(
  target: SweepTarget,
  { place }: LocatedStatement,
  error: string,
): UsageError {
  const isLacking = target.isSimulated && NOT_SIMULATED.test(error);
  const remedy = isLacking ? ': add --target=mysql://… to use a real TiDB' : '';
  const hint = error.includes(REDACTED)
    ? '\nthe message may quote a row: run the statement in a SQL client to read it'
    : '';
  return new UsageError(`${place}: failed on ${target.name}: ${error}${remedy}${hint}`);
}
