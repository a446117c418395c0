import { ER } from '../../../base/error-codes.ts';
import { ConnectionLost, notSimulated, refusedClause, SqlError } from '../../shared/errors.ts';
import { unsupportedMysqlName } from '../sql/not-simulated-mysql.ts';

/** TiDB's own error codes begin here, and those of its stores and of PD at `FIRST_STORE_CODE`. */
const FIRST_TIDB_CODE = 8000;
const FIRST_STORE_CODE = 9000;

/** TiDB's errors that MySQL has under another code. */
const MYSQL_CODES: ReadonlyMap<number, number> = new Map([
  [ER.PREPARED_STMT_NOT_FOUND, ER.UNKNOWN_STMT_HANDLER],
  [ER.WRONG_PARAM_COUNT, ER.WRONG_ARGUMENTS],
  [ER.PREPARE_MULTI, ER.PARSE_ERROR],
  [ER.MULTI_STATEMENT_DISABLED, ER.PARSE_ERROR],
  [ER.MIX_OF_GROUP_FUNC_AND_FIELDS_INCOMPATIBLE, ER.MIX_OF_GROUP_FUNC_AND_FIELDS],
]);

/** Errors by which the cluster gives up a transaction through no fault of the client. */
const ABORTS: ReadonlySet<number> = new Set([
  ER.TXN_RETRYABLE,
  ER.INFO_SCHEMA_CHANGED,
  ER.LOCK_EXPIRE,
  ER.RESULT_UNDETERMINED,
]);

/**
 * What a MySQL client gets instead of a statement's error. A MySQL server that cannot reach its
 * storage, or cannot keep a transaction, goes away. Where only TiDB has a limit, MySQL's result is
 * not known, so the statement is refused as not simulated.
 */
export function clientError(error: unknown): unknown {
  if (!(error instanceof SqlError)) return error;
  const { code, message } = error;
  if (code >= FIRST_STORE_CODE || ABORTS.has(code) || message.startsWith('tikv aborts txn')) {
    return new ConnectionLost();
  }
  const isLimit = code === ER.NOT_SUPPORTED_YET && refusedClause(error) === undefined;
  if (code < FIRST_TIDB_CODE && !isLimit) return unsupportedMysqlName(error) ?? error;
  const own = MYSQL_CODES.get(code);
  const replacement =
    own === undefined
      ? notSimulated(`MySQL's result of this statement; TiDB fails with: ${message}`)
      : new SqlError(own, message);
  replacement.earlier = error.earlier;
  return replacement;
}
