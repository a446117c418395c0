/** Classifies the failure of a statement by what is to blame. */
import { ER } from '../../../base/error-codes.ts';
import { type AppStatement, hasFailed } from './statement.ts';

/** TiDB's own error codes begin here. */
export const FIRST_TIDB_CODE = 8000;

const TRANSIENT: ReadonlySet<number> = new Set([
  ER.LOCK_DEADLOCK,
  ER.LOCK_WAIT_TIMEOUT,
  ER.LOCK_NOWAIT,
  ER.QUERY_INTERRUPTED,
  ER.QUERY_TIMEOUT,
  ER.UNKNOWN_ERROR,
]);

const OF_VALUES: ReadonlySet<number> = new Set([
  ER.DUP_ENTRY,
  ER.CHECK_CONSTRAINT_VIOLATED,
  ER.ROW_IS_REFERENCED_2,
  ER.NO_REFERENCED_ROW_2,
  ER.BAD_NULL_ERROR,
  ER.NO_DEFAULT_FOR_FIELD,
  ER.DATA_OUT_OF_RANGE,
  ER.WARN_DATA_OUT_OF_RANGE,
  ER.WARN_DATA_TRUNCATED,
  ER.DATA_TOO_LONG,
  ER.TRUNCATED_WRONG_VALUE,
  ER.TRUNCATED_WRONG_VALUE_FOR_FIELD,
  ER.INVALID_JSON_TEXT,
  ER.DIVISION_BY_ZERO,
]);

/** NaN unless the server has returned an error. */
export function errorCodeOf({ response }: AppStatement): number {
  return response?.outcome === 'error' ? Number.parseInt(response.text, 10) : Number.NaN;
}

/**
 * - `transient`: a fault or another transaction.
 * - `values`: the schema has rejected them, which is how an application may learn of "sold out".
 * - `statement`: it would fail with any values.
 */
export function failureOf(
  statement: AppStatement,
): 'transient' | 'values' | 'statement' | undefined {
  if (!hasFailed(statement)) return undefined;
  const code = errorCodeOf(statement);
  if (Number.isNaN(code) || code >= FIRST_TIDB_CODE || TRANSIENT.has(code)) return 'transient';
  return OF_VALUES.has(code) ? 'values' : 'statement';
}
