/**
 * A statement without its values, after TiDB's redacted log (`parser/digester.go`): a literal becomes
 * `?`, a list of them `...`, and comments go. Names, hints and the letter case stay.
 */
import { Lexer } from './lexer.ts';

export function redactSql(sql: string): string {
  return withPlaceholders(sql)
    .replaceAll('?.?', '?')
    .replaceAll(/\?\s*,[\s,?]*\?/g, '...')
    .replaceAll(/(?<=\((?:\?|\.\.\.)\))\s*,\s*\((?:\?|\.\.\.)\)/g, '')
    .trim();
}

function withPlaceholders(sql: string): string {
  let result = '';
  for (const lexer = new Lexer(sql); lexer.next(); ) {
    const { kind, lexeme, start, end } = lexer;
    if (hidesTheRest(lexer)) return `${result}?`;
    if (kind === 'comment') result += ' ';
    else if (kind === 'hint' || kind === 'executable') {
      const from = kind === 'hint' ? start + '/*+'.length : lexer.contentStart;
      result += `${sql.slice(start, from)}${withPlaceholders(sql.slice(from, end - 2))}*/`;
    } else result += /^['"\d]/.test(lexeme) ? '?' : lexeme;
  }
  return result;
}

/**
 * Under NO_BACKSLASH_ESCAPES a string ends at `\'`, so the later ones would be taken for names.
 * TiDB's log appends the parameters of a prepared statement in brackets, and may not quote them.
 */
function hidesTheRest({ kind, lexeme }: Lexer): boolean {
  if (kind === 'string' || kind === 'quoted') return lexeme.includes(`\\${lexeme[0]}`);
  return kind === 'unclosed' || lexeme === '[';
}
