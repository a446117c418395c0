import type { Parameter } from '../shared/datum.ts';
import { datumText } from './rows.ts';

/** A question mark in a string, a quoted name or a comment is no placeholder. */
const TOKEN = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`|\/\*.*?\*\/|(?:--\s|#)[^\n]*|\?|\s+/gs;

/** A statement for a reader: on one line, without line comments, and with its bound values. */
export function withValues(sql: string, params: readonly Parameter[]): string {
  const values = params.map(parameterText);
  const bare = sql.replace(TOKEN, (token) => (/^[-#]/.test(token) ? '' : token));
  const filled = bare.replace(TOKEN, (token) =>
    token === '?' ? (values.shift() ?? token) : token.replace(/\s+/g, ' '),
  );
  return filled.trim();
}

export function parameterText(value: Parameter): string {
  if (value === null) return 'NULL';
  if (typeof value === 'string')
    return `'${value.replace(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'`;
  return typeof value === 'object' && 'hex' in value ? `x'${value.hex}'` : datumText(value);
}
