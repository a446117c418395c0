/** The differences between servers that the generated statements depend on. */

import { ER } from '../../base/error-codes.ts';
import { alarmOfError } from '../../checker/contract/alarms.ts';
import { codeOf, unwrapped } from '../../checker/contract/errors.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Dialect, Session } from '../../cluster/shared/session.ts';
import type { SqlSupport } from '../case.ts';
import { INVALID_STATEMENT, numberOf } from '../responses.ts';

export interface Features {
  readonly dialect: Dialect;
  /** TiDB has them from v6.2. */
  readonly savepoints: boolean;
  /** A TiDB cluster that was created before v6.0 compares all strings as bytes by default. */
  readonly collations: boolean;
}

export interface ServerTraits extends Features {
  readonly isOptimistic: boolean;
  /** Whether queries are repeated with little memory. */
  readonly limitsMemory: boolean;
  /** It is known to support all generated SQL, so that a refusal is a violation. */
  readonly supportsAll?: boolean;
  /** Its connections set CLIENT_FOUND_ROWS, as those to real servers do. */
  readonly countsFoundRows?: boolean;
}

/** The model assumes these settings, whatever the server's defaults are. */
const SESSION_SETTINGS = [
  'SET NAMES utf8mb4 COLLATE utf8mb4_bin',
  "SET sql_mode = 'STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE', time_zone = '+00:00', " +
    'group_concat_max_len = 1000000, autocommit = 1',
  'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ',
];

/** Optimizations with which MariaDB 10.11 returns wrong results. */
const DISABLED_IN_MARIADB = [
  // Returns the result for 'a' when it is asked for 'a '.
  'subquery_cache=off',
  // Forgets that an outer join makes the expressions of a derived table nullable.
  'derived_merge=off',
  // Loses groups of a derived table that is filtered by an IN subquery.
  'split_materialized=off',
  // Both ignore the NULLs of a NOT IN subquery if the value is out of the range of its column.
  'partial_match_rowid_merge=off',
  'partial_match_table_scan=off',
];
/** MySQL ignores this comment. */
const MARIADB_SETTINGS = `/*M! SET optimizer_switch = '${DISABLED_IN_MARIADB.join()}' */`;

export function sessionSettings(dialect: Dialect): readonly string[] {
  return dialect === 'tidb' ? SESSION_SETTINGS : [...SESSION_SETTINGS, MARIADB_SETTINGS];
}

export function beginSql({ dialect, isOptimistic }: ServerTraits): string {
  if (dialect !== 'tidb') return 'BEGIN';
  return isOptimistic ? 'BEGIN OPTIMISTIC' : 'BEGIN PESSIMISTIC';
}

/** A simulated version that fails a probe keeps the feature, so that its failure is reported. */
export async function featuresOf(
  session: Session,
  dialect: Dialect,
  simulated: SqlSupport | undefined,
): Promise<Features> {
  const { rows } = await session.execute("SELECT 'a' = 'A ' COLLATE utf8mb4_general_ci");
  await session.execute('BEGIN');
  const savepoints = await session.execute('SAVEPOINT s').then(
    () => true,
    (error: unknown) => (isUnsupported(error) ? false : Promise.reject(error)),
  );
  await session.execute('ROLLBACK');
  const collations = simulated !== undefined || numberOf(rows[0]?.[0]) === 1;
  return { dialect, savepoints: simulated?.savepoints ?? savepoints, collations };
}

export function isUnsupported(error: unknown): error is SqlError {
  return error instanceof SqlError && INVALID_STATEMENT.has(error.code);
}

/** SQLSTATE classes of truncation, cardinality, data, constraint and syntax errors. */
const REJECTING_STATES = /^(01|21|22|23|42)/;
/** Errors without such a class: a missing or wrong value, mixed collations, a wrong argument. */
const REJECTING_CODES: ReadonlySet<number> = new Set([
  ER.WRONG_ARGUMENTS,
  ER.CANT_AGGREGATE_2COLLATIONS,
  ER.CANT_AGGREGATE_3COLLATIONS,
  ER.CANT_AGGREGATE_NCOLLATIONS,
  ER.INVALID_CHARACTER_STRING,
  ER.NO_DEFAULT_FOR_FIELD,
  ER.TRUNCATED_WRONG_VALUE_FOR_FIELD,
  ER.WRONG_VALUE_FOR_TYPE,
  ER.WRONG_VALUE,
  ER.CANNOT_CONVERT_STRING,
  ER.CHARACTER_SET_MISMATCH,
  ER.ILLEGAL_PARAMETER_DATA_TYPES2_FOR_OPERATION,
  ER.ILLEGAL_PARAMETER_DATA_TYPE_FOR_OPERATION,
]);
/** A node may not know a new table yet. */
const NO_SUCH_TABLE = ER.NO_SUCH_TABLE;

/** Whether the statement itself caused the error, rather than a fault or a memory limit. */
export function isRejection(error: unknown): error is SqlError {
  if (!(error instanceof SqlError) || error.code === NO_SUCH_TABLE) return false;
  return REJECTING_STATES.test(error.sqlState) || REJECTING_CODES.has(error.code);
}

const INTERNAL_MESSAGE = /Can't find column|inconsistent/;

/**
 * Whether the error is a defect of the server, whatever the statement was. A Go runtime error is
 * one too, but the quota contract reports it.
 */
export function isInternalError(error: unknown): error is SqlError {
  if (!(error instanceof SqlError)) return false;
  const text = `${error.code} ${error.message}`;
  return (
    alarmOfError(text) !== undefined ||
    (codeOf(unwrapped(text)) === ER.UNKNOWN_ERROR && INTERNAL_MESSAGE.test(error.message))
  );
}
