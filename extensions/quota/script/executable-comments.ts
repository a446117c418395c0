/** Resolves the executable comments of dumps and of SHOW CREATE TABLE, which the guards refuse. */
import { lexemesOf, lineFeedsIn } from '../../../base/sql-text/lexer.ts';
import type { Ignored } from './ignored.ts';

/** TiDB executes the content whatever the version number is. */
const MYSQL = /^\/\*!(?:\d{5,6})?(.*)\*\/$/s;
/** For other programs: MariaDB's server and client. */
const FOREIGN = /^\/\*(?:M!|!999999)/i;
const TIDB_FEATURE = /^\/\*T!\[(\w+)\]/i;

const FEATURES: ReadonlyMap<string, string> = new Map([
  ['ttl', 'TTL, which would delete rows in the background'],
  ['placement', 'a placement policy, which belongs to the cluster'],
]);

/**
 * Writes out or removes those comments where programs print them: as a whole statement, and in
 * CREATE, DROP and SET. Anywhere else they are left for the guards.
 */
export function withoutExecutableComments(text: string, ignored: Ignored): string {
  let line = 1;
  /** The first word of the statement; `directive` if it starts with such a comment. */
  let kind: string | undefined;
  const resolved = (lexeme: string): string => {
    if (lexeme === ';') kind = undefined;
    else if (/^[\w(]/.test(lexeme)) kind ??= lexeme.toLowerCase();
    if (!lexeme.startsWith('/*') || !lexeme.endsWith('*/')) return lexeme;
    if (![undefined, 'directive', 'create', 'drop', 'set'].includes(kind)) return lexeme;
    const feature = FEATURES.get(TIDB_FEATURE.exec(lexeme)?.[1]?.toLowerCase() ?? '');
    if (feature !== undefined) ignored.add(line, feature);
    if (feature !== undefined || FOREIGN.test(lexeme)) return blanked(lexeme);
    const content = MYSQL.exec(lexeme)?.[1];
    if (content === undefined) return lexeme;
    kind ??= 'directive';
    return ` ${content} `;
  };
  return lexemesOf(text)
    .map((lexeme) => {
      const result = resolved(lexeme);
      line += lineFeedsIn(lexeme);
      return result;
    })
    .join('');
}

/** Spaces in place of a text, with its line feeds. */
export function blanked(text: string): string {
  return text.replaceAll(/[^\n]/g, ' ');
}
