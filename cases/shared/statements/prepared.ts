import { type Parameter, toInt } from '../../../cluster/shared/datum.ts';

/** The built-in cases have no escapes in their strings. A LIMIT stays, as in most applications. */
const TOKEN = /--\s[^\n]*|\/\*.*?\*\/|LIMIT \d+|TSO\(\d+|'([^']*)'|"([^"]*)"|\b(\d+)\b/g;

/** A statement of a built-in case with a marker in place of each literal, and their values. */
export function withMarkers(sql: string): [text: string, parameters: Parameter[]] {
  const parameters: Parameter[] = [];
  const text = sql.replace(TOKEN, (token, single?: string, double?: string, digits?: string) => {
    const value = digits === undefined ? (single ?? double) : toInt(BigInt(digits));
    if (value === undefined) return token;
    parameters.push(value);
    return '?';
  });
  return [text, parameters];
}
