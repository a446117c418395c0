import { ER } from '../../../base/error-codes.ts';
import { refusedClause, SqlError } from '../../../cluster/shared/errors.ts';
import { unsupportedMysqlSyntax } from '../../../cluster/tidb/language.ts';
import { textOf } from './statement.ts';

/**
 * Describes an error that may be the simulator's and not the database's; undefined for any other.
 * A syntax error counts, because the parser knows only a part of TiDB's grammar.
 */
export function refusalOf(error: unknown, sql: string): string | undefined {
  if (!(error instanceof SqlError)) return undefined;
  const clause = refusedClause(error);
  if (clause === undefined && error.code !== ER.PARSE_ERROR) return undefined;
  const [near = ''] = /near ".{0,30}/.exec(error.message) ?? [];
  const reason =
    clause === undefined
      ? (unsupportedMysqlSyntax(sql)?.message ??
        `a syntax error, or syntax that Wavetank does not simulate, ${near}`)
      : error.message;
  return `${reason}, in: ${textOf({ sql, params: [] })}`;
}
