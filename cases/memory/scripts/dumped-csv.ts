/**
 * Turns a CSV file of Dumpling into INSERTs. With its default options, Dumpling writes a header,
 * numbers and `\N` without quotes, and any other value as a string of SQL in double quotes. Those
 * strings have escapes such as `\n`, which libraries for CSV do not read, so the lexer of SQL does.
 * Source: TiDB `dumpling/export/writer_util.go` and `sql_type.go`.
 */
import { Lexer, lineFeedsIn } from '../../../base/sql-text/lexer.ts';
import { quotedName } from '../../../base/sql-text/tokens.ts';
import { REASONS } from './left-out.ts';
import { decodedName, type ScriptPiece, withoutGzip } from './source-file.ts';

/** `shop.items.000000000.csv`. TiDB Lightning also takes it without the number. */
const DATA_FILE = /(?:^|\/)[^/.]+\.([^/.]+)(?:\.\d+)?\.csv$/i;

const ROWS_PER_INSERT = 1000;
const ESCAPE = /\\.|""|'/gs;
/** Early versions also wrote the last three. */
const DUMPED_ESCAPES = '0rn\\"\'Z,';

interface Row {
  readonly line: number;
  /** As literals of SQL. */
  readonly values: readonly string[];
}

/** The table that a CSV file fills; undefined for any other file. */
export function dumpedTableOf(name: string): string | undefined {
  const table = DATA_FILE.exec(withoutGzip(name))?.[1];
  return table === undefined ? undefined : decodedName(table);
}

/**
 * A file that may mean something else than it seems to is left out whole.
 *
 * @param known the names that the definitions of tables have, in lower case. They tell a header from
 * the first row of a dump with `--no-header`.
 */
export function piecesOfCsv(
  text: string,
  table: string,
  known: ReadonlySet<string>,
): ScriptPiece[] {
  const insert = `INSERT INTO ${quotedName(table)}`;
  const leftOut = (line: number, reason: string): ScriptPiece[] => [{ line, sql: insert, reason }];
  const all = rowsOf(text);
  if (typeof all === 'number') return leftOut(all, REASONS.csv);
  const first = all[0]?.values ?? [];
  const uneven = all.find(({ values }) => values.length !== first.length);
  if (uneven !== undefined) return leftOut(uneven.line, REASONS.fields);
  const names = first
    .map((value) => value.slice(1, -1).trim())
    .filter((name, at) => first[at] !== 'NULL' && known.has(name.toLowerCase()));
  if (names.length > 0 && names.length < first.length) return leftOut(1, REASONS.header);
  const columns = names.length > 0 ? ` (${names.map(quotedName).join(', ')})` : '';
  const pieces: ScriptPiece[] = [];
  for (let at = names.length > 0 ? 1 : 0; at < all.length; at += ROWS_PER_INSERT) {
    const rows = all.slice(at, at + ROWS_PER_INSERT).map(({ values }) => `(${values.join(',')})`);
    pieces.push({
      line: (all[at] as Row).line,
      sql: `${insert}${columns} VALUES ${rows.join(',')}`,
    });
  }
  return pieces;
}

/** The rows, or else the line of the first field that is not as Dumpling writes it. */
function rowsOf(text: string): Row[] | number {
  const rows: Row[] = [];
  const hasBackslashes = /\\[^N]/.test(text);
  for (let at = 0, line = 1; at < text.length; at++, line++) {
    if (text[at] === '\n') continue;
    const values: string[] = [];
    rows.push({ line, values });
    for (; ; at++) {
      const field = fieldAt(text, at);
      const value = literalOf(field, hasBackslashes);
      at += field.length;
      if (value === undefined || !endsField(text, at)) return line;
      values.push(value);
      line += lineFeedsIn(field);
      if (text[at] !== ',') break;
    }
  }
  return rows;
}

function endsField(text: string, at: number): boolean {
  return at >= text.length || text[at] === ',' || text[at] === '\n';
}

function fieldAt(text: string, at: number): string {
  if (text[at] !== '"') {
    let end = at;
    while (!endsField(text, end)) end++;
    return text.slice(at, end);
  }
  const lexer = new Lexer(text, at);
  lexer.next();
  return lexer.kind === 'unclosed' ? '' : lexer.lexeme;
}

/** Undefined if the field is ambiguous. Other options of Dumpling write NULL as text, or as nothing. */
function literalOf(field: string, hasBackslashes: boolean): string | undefined {
  if (field === '\\N') return 'NULL';
  if (field[0] !== '"')
    return /^(?:null)?$|^'|["\\]/i.test(field) ? undefined : `'${field.replaceAll("'", "''")}'`;
  let isAmbiguous = false;
  const content = field.slice(1, -1).replaceAll(ESCAPE, (found) => {
    if (found === "'") return "''";
    // Quotes are doubled only with --escape-backslash=false, where a backslash stands for itself.
    isAmbiguous ||= found === '""' ? hasBackslashes : !DUMPED_ESCAPES.includes(found.charAt(1));
    return found === '""' ? '"' : found;
  });
  return isAmbiguous ? undefined : `'${content}'`;
}
