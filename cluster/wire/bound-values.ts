import { replaceLexemes } from '../../base/sql-text/lexer.ts';
import type { Parameter } from '../shared/datum.ts';
import { datumText } from './rows.ts';

/** A statement for a reader: on one line, without line comments, and with its bound values. */
export function withValues(sql: string, params: readonly Parameter[]): string {
  const values = params.map(parameterText);
  const bare = replaceLexemes(sql, (lexeme, kind) =>
    kind === 'comment' && !lexeme.startsWith('/*') ? '' : lexeme,
  );
  const filled = replaceLexemes(bare, (lexeme) =>
    lexeme === '?' ? (values.shift() ?? lexeme) : lexeme.replace(/\s+/g, ' '),
  );
  return filled.trim();
}

export function parameterText(value: Parameter): string {
  if (value === null) return 'NULL';
  if (typeof value === 'string')
    return `'${value.replace(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'`;
  return typeof value === 'object' && 'hex' in value ? `x'${value.hex}'` : datumText(value);
}
