import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { namesIn } from '../../shared/names-in.ts';
import { type ValidatedValue, wrongValue } from './checks.ts';

/** The `sql_mode` flags that affect values. */
export function sqlModesOf(text: string) {
  return {
    /** Out-of-range and invalid values are errors, not warnings. */
    strict: /STRICT_(TRANS|ALL)_TABLES/.test(text),
    errorForDivisionByZero: text.includes('ERROR_FOR_DIVISION_BY_ZERO'),
    /** 0 in an AUTO_INCREMENT column is stored as 0 instead of generating an id. */
    noAutoValueOnZero: text.includes('NO_AUTO_VALUE_ON_ZERO'),
    /** 0000-00-00 is invalid. */
    noZeroDate: text.includes('NO_ZERO_DATE'),
    /** Dates with a zero month or day are invalid. */
    noZeroInDate: text.includes('NO_ZERO_IN_DATE'),
  } as const;
}

const MODES = namesIn(`
  IGNORE_SPACE NOT_USED ONLY_FULL_GROUP_BY NO_DIR_IN_CREATE NO_KEY_OPTIONS NO_TABLE_OPTIONS
  NO_FIELD_OPTIONS NO_AUTO_VALUE_ON_ZERO INVALID_DATES TRADITIONAL`);

/** Modes that change parsing or arithmetic, and are not simulated. */
const NOT_SIMULATED = namesIn(`
  PIPES_AS_CONCAT ANSI_QUOTES NO_BACKSLASH_ESCAPES HIGH_NOT_PRECEDENCE ANSI REAL_AS_FLOAT
  NO_UNSIGNED_SUBTRACTION PAD_CHAR_TO_FULL_LENGTH ALLOW_INVALID_DATES DB2 MAXDB MSSQL MYSQL323
  MYSQL40 ORACLE POSTGRESQL`);

/** The modes that TRADITIONAL implies. */
const TRADITIONAL = namesIn(`
  STRICT_TRANS_TABLES STRICT_ALL_TABLES NO_ZERO_IN_DATE NO_ZERO_DATE ERROR_FOR_DIVISION_BY_ZERO
  NO_AUTO_CREATE_USER NO_ENGINE_SUBSTITUTION`);

/** Normalizes `sql_mode` to a comma-separated list in upper case, without duplicates. */
export function checkSqlMode(_: string, value: string): ValidatedValue {
  const modes = new Set<string>();
  for (const mode of value.trimEnd().toUpperCase().split(',')) {
    if (mode === '') continue;
    if (NOT_SIMULATED.has(mode)) throw notSimulated(`sql_mode = ${mode}`);
    if (!MODES.has(mode) && !TRADITIONAL.has(mode)) {
      // TiDB wraps the message of error 1231 in a generic error.
      throw new SqlError(
        ER.UNKNOWN_ERROR,
        `ERROR 1231 (42000): ${wrongValue('sql_mode', mode).message}`,
      );
    }
    if (mode === 'TRADITIONAL') for (const part of TRADITIONAL) modes.add(part);
    modes.add(mode);
  }
  return { text: [...modes].join() };
}
