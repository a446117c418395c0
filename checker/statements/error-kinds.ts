/** The one classification of the errors that a client can receive. */
import { ER, LOCK_RETRY_LIMIT } from '../../base/error-codes.ts';
import { sqlStateOf } from '../../base/sql-states.ts';
import { alarmOfError, isLookupError } from '../contract/alarms.ts';
import { codeOf, isRuntimeError, quotaEnding, unwrapped } from '../errors/errors.ts';
import { symptomsOfError } from '../errors/symptoms.ts';

export type ErrorKind =
  // Other clients, limits, load or faults.
  | 'lock conflict'
  | 'schema conflict'
  | 'memory limit'
  | 'time limit'
  | 'unavailable snapshot'
  | 'kill'
  | 'denied'
  | 'unavailable'
  // The statement or its data.
  | 'unsupported'
  | 'missing table'
  | 'wrong statement'
  | 'wrong setting'
  | 'wrong operand'
  // A defect of the server, whatever the statement was.
  | 'alarm'
  | 'missing row'
  | 'panic'
  | 'internal'
  // None of those.
  | 'unfamiliar';

const CODES_OF_KIND: Readonly<Partial<Record<ErrorKind, readonly number[]>>> = {
  'lock conflict': [ER.WRITE_CONFLICT, ER.LOCK_DEADLOCK, ER.LOCK_WAIT_TIMEOUT, ER.LOCK_NOWAIT],
  'schema conflict': [ER.INFO_SCHEMA_CHANGED],
  'time limit': [ER.QUERY_TIMEOUT, ER.GC_TOO_EARLY, ER.LOCK_EXPIRE],
  'unavailable snapshot': [ER.SNAPSHOT_TOO_OLD, ER.AS_OF],
  kill: [ER.QUERY_INTERRUPTED, ER.CANCELLED_DDL_JOB],
  unsupported: [ER.PARSE_ERROR, ER.NOT_SUPPORTED_YET, ER.SP_DOES_NOT_EXIST],
  'missing table': [ER.NO_SUCH_TABLE],
  'wrong statement': [ER.NO_DEFAULT_FOR_FIELD, ER.TRUNCATED_WRONG_VALUE_FOR_FIELD],
  'wrong setting': [ER.UNKNOWN_SYSTEM_VARIABLE, ER.UNSUPPORTED_ISOLATION_LEVEL],
  'wrong operand': [
    ER.WRONG_ARGUMENTS,
    ER.CANT_AGGREGATE_2COLLATIONS,
    ER.CANT_AGGREGATE_3COLLATIONS,
    ER.CANT_AGGREGATE_NCOLLATIONS,
    ER.INVALID_CHARACTER_STRING,
    ER.WRONG_VALUE_FOR_TYPE,
    ER.WRONG_VALUE,
    ER.CANNOT_CONVERT_STRING,
    ER.CHARACTER_SET_MISMATCH,
    ER.ILLEGAL_PARAMETER_DATA_TYPES2_FOR_OPERATION,
    ER.ILLEGAL_PARAMETER_DATA_TYPE_FOR_OPERATION,
  ],
  // Their SQLSTATE blames the statement, but the server's owner, its load or a failover decides.
  denied: [
    ER.DBACCESS_DENIED_ERROR,
    ER.TABLEACCESS_DENIED_ERROR,
    ER.COLUMNACCESS_DENIED_ERROR,
    ER.SPECIFIC_ACCESS_DENIED_ERROR,
    ER.TOO_MANY_USER_CONNECTIONS,
    ER.USER_LIMIT_REACHED,
    ER.MAX_PREPARED_STMT_COUNT_REACHED,
    ER.CANT_EXECUTE_IN_READ_ONLY_TRANSACTION,
  ],
};

const KIND_OF_CODE: ReadonlyMap<number, ErrorKind> = new Map(
  Object.entries(CODES_OF_KIND).flatMap(([kind, codes]) =>
    codes.map((code) => [code, kind as ErrorKind] as const),
  ),
);

/** SQLSTATE classes of truncation, cardinality, data, constraint, syntax and schema errors. */
const OF_WRONG_STATEMENT = /^(?:01|21|22|23|42)/;
const OF_TRANSACTION_STATE = /^25/;
const INTERNAL_MESSAGE = /Can't find column|inconsistent/;

/**
 * @param error the code, then the message
 * @param sqlState a history does not keep it, so it defaults to the one that MySQL gives the code
 */
export function errorKindOf(
  error: string,
  sqlState: string = sqlStateOf(codeOf(error)),
): ErrorKind {
  if (quotaEnding(error, false)) return 'memory limit';
  if (alarmOfError(error)) return isLookupError(error) ? 'missing row' : 'alarm';
  const kind = KIND_OF_CODE.get(codeOf(error));
  if (kind !== undefined) return kind;
  if (error.endsWith(LOCK_RETRY_LIMIT.message)) return 'lock conflict';
  if (OF_WRONG_STATEMENT.test(sqlState)) return 'wrong statement';
  if (OF_TRANSACTION_STATE.test(sqlState)) return 'wrong setting';
  if (codeOf(unwrapped(error)) === ER.UNKNOWN_ERROR && INTERNAL_MESSAGE.test(error))
    return 'internal';
  if (symptomsOfError(error).length > 0) return 'unavailable';
  return isRuntimeError(error) ? 'panic' : 'unfamiliar';
}

/** The server did its work and said no, so a retry would fail in the same way. */
export const REJECTIONS: readonly ErrorKind[] = [
  'unsupported',
  'missing table',
  'wrong statement',
  'wrong setting',
  'denied',
];

/** What the text or the values of a generated statement can cause. */
export const OF_STATEMENT: readonly ErrorKind[] = [
  'unsupported',
  'wrong statement',
  'wrong operand',
];

/**
 * A panic is one too, but the quota contract reports it. So it does a missing row (error 8133),
 * of which only the final audit can tell whether the data is corrupt.
 */
export const SERVER_DEFECTS: readonly ErrorKind[] = ['alarm', 'internal'];

/** Neither load nor a fault causes these, so a correct statement gets only those it declares. */
export const NEED_DECLARATION: readonly ErrorKind[] = [
  ...OF_STATEMENT,
  'missing table',
  'wrong setting',
  'internal',
];
