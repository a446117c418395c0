import { keyword, type SqlToken, symbol, tokenize } from '../../../cluster/tidb/language.ts';

/**
 * The comment by which Wavetank recognises its own tables. It includes the table's name, because a
 * copy made with LIKE or a renamed table keeps the comment but belongs to somebody else.
 */
export function markOf(database: string, table: string): string {
  return `made by Wavetank, which drops it: ${database}.${table}`.toLowerCase();
}

/** Tokens that end the options of a table. */
const AFTER_OPTIONS: ReadonlySet<unknown> = new Set([
  keyword.PARTITION,
  keyword.IGNORE,
  keyword.REPLACE,
  keyword.AS,
  keyword.SELECT,
  keyword.WITH,
  keyword.VALUES,
  keyword.TABLE,
  symbol.semicolon,
]);

/** Adds the comment to each table that `sql` creates. CREATE TABLE … LIKE cannot take one. */
export function withMarks(sql: string, database: string): string {
  if (!/\bcreate\b/i.test(sql)) return sql;
  const tokens = tokenize(sql);
  let marked = '';
  let done = 0;
  tokens.forEach(({ tokenType }, at) => {
    const isFirst = at === 0 || tokens[at - 1]?.tokenType === symbol.semicolon;
    if (tokenType !== keyword.CREATE || !isFirst) return;
    const name = indexOfName(tokens, at);
    const last = name === undefined ? undefined : endOfOptions(tokens, name + 1);
    if (name === undefined || last === undefined) return;
    const { stopOffset } = tokens[last] as SqlToken;
    const [qualifier = '', , table = ''] = tokens
      .slice(name - 2, name + 1)
      .map(({ image }) => image);
    const schema = tokens[name - 1]?.tokenType === symbol.dot ? qualifier : database;
    const mark = markOf(schema, table).replaceAll("'", "''");
    marked += `${sql.slice(done, stopOffset)} COMMENT='${mark}'`;
    done = stopOffset;
  });
  return marked + sql.slice(done);
}

/** Index of the name in `CREATE TABLE IF NOT EXISTS name`; undefined for other statements. */
function indexOfName(tokens: readonly SqlToken[], create: number): number | undefined {
  let at = create + 1;
  if (tokens[at]?.tokenType === keyword.OR) at += 2;
  if (tokens[at]?.tokenType !== keyword.TABLE) return undefined;
  at += tokens[at + 1]?.tokenType === keyword.IF ? 4 : 1;
  return tokens[at + 1]?.tokenType === symbol.dot ? at + 2 : at;
}

/** Index of the last token of the options; undefined for a copy of another table. */
function endOfOptions(tokens: readonly SqlToken[], from: number): number | undefined {
  let depth = 0;
  for (let at = from; at < tokens.length; at++) {
    const { tokenType } = tokens[at] as SqlToken;
    const first = at === from || (at === from + 1 && depth === 1);
    if (first && (tokenType === keyword.LIKE || (depth === 1 && tokenType === keyword.SELECT))) {
      return undefined;
    }
    if (depth === 0 && AFTER_OPTIONS.has(tokenType)) return at - 1;
    if (tokenType === symbol.leftParenthesis) depth++;
    else if (tokenType === symbol.rightParenthesis) depth--;
  }
  return tokens.length - 1;
}
