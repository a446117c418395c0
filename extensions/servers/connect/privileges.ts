import { randomUUID } from 'node:crypto';
import { ER } from '../../../base/error-codes.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';

/** Access denied: to a database, a table or a column, or for lack of a global privilege. */
const DENIED: ReadonlySet<number> = new Set([
  ER.DBACCESS_DENIED_ERROR,
  ER.TABLEACCESS_DENIED_ERROR,
  ER.COLUMNACCESS_DENIED_ERROR,
  ER.SPECIFIC_ACCESS_DENIED_ERROR,
  ER.PRIVILEGE_CHECK_FAIL,
]);
/** The server, or its transactions, accept no writes. */
export const READ_ONLY: ReadonlySet<number> = new Set([
  ER.OPTION_PREVENTS_STATEMENT,
  ER.CANT_EXECUTE_IN_READ_ONLY_TRANSACTION,
  ER.READ_ONLY_MODE,
]);

/**
 * For each privilege that the cases need in their database, a statement that needs only that one
 * and cannot change anything: its table does not exist, and cannot be created with this definition.
 */
const TRIALS: Readonly<Record<string, (table: string) => string>> = {
  SELECT: (table) => `SELECT 1 FROM ${table}`,
  INSERT: (table) => `INSERT INTO ${table} VALUES (1)`,
  UPDATE: (table) => `UPDATE ${table} SET a = 1`,
  DELETE: (table) => `DELETE FROM ${table}`,
  CREATE: (table) => `CREATE TABLE ${table} (a INT, a INT)`,
  DROP: (table) => `DROP TABLE IF EXISTS ${table}`,
};

export const PRIVILEGES = Object.keys(TRIALS).join(', ');

/** The account lacks a privilege. */
export class PrivilegeError extends UsageError {}

export function isDenied(error: unknown): error is SqlError {
  return error instanceof SqlError && DENIED.has(error.code);
}

/**
 * Throws a `PrivilegeError` that names every missing privilege. A server that looks for the table
 * before it checks privileges passes this, and is caught when the database is first used.
 */
export async function assertPrivileges(session: Session, database: string): Promise<void> {
  const table = `\`${database}\`.wavetank_${randomUUID().slice(0, 8)}`;
  const missing: string[] = [];
  for (const [privilege, statement] of Object.entries(TRIALS)) {
    await session.execute(statement(table)).catch((error: unknown) => {
      if (!(error instanceof SqlError)) throw error;
      if (isDenied(error)) missing.push(privilege);
    });
  }
  if (missing.length === 0) return;
  const problem = `the account lacks ${missing.join(', ')} on database ${database}`;
  throw await privilegeError(session, problem, `${missing.join(', ')} ON \`${database}\`.*`);
}

/** On TiDB the ledger ends with ADMIN CHECK TABLE; without SUPER no run of it can be valid. */
export async function assertAdminCheck(session: Session, table: string): Promise<void> {
  try {
    await session.execute(`ADMIN CHECK TABLE ${table}`);
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    const problem = `the ledger needs ADMIN CHECK TABLE, which failed (${error.message})`;
    if (!isDenied(error)) throw new UsageError(`--target: ${problem}: choose another case`);
    throw await privilegeError(session, problem, 'SUPER ON *.*');
  }
}

/** @param grant what goes between GRANT and TO */
export async function privilegeError(session: Session, problem: string, grant: string) {
  const { rows } = await session.execute('SELECT CURRENT_USER()');
  const [, user, host] = /^(.*)@(.*)$/.exec(String(rows[0]?.[0])) ?? [];
  const statement = `GRANT ${grant} TO '${user}'@'${host}'`;
  return new PrivilegeError(`--target: ${problem}: as an administrator, run ${statement}`);
}
