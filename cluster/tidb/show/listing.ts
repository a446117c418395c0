import type { QueryResult } from '../../shared/session.ts';
import { compileRegexp, type Regexp } from '../executor/expression/regexp.ts';
import { toDatum, type Value } from '../executor/expression/value.ts';
import { systemTable } from '../information-schema/index.ts';
import { BIGINT, type SqlType, TEXT } from '../schema/catalog-type.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { SystemTable } from '../sql/planner/system-table.ts';

/** Rows of a SHOW, before LIKE and WHERE: a table without a name. */
export type Listing = SystemTable;

const VARCHAR: SqlType = { ...TEXT, length: 256 };

/** A listing of texts, and of integers where a column is called `#name`. */
export function listing(columns: readonly string[], rows: readonly (readonly Value[])[]): Listing {
  const typed = columns.map((name) =>
    name.startsWith('#') ? { name: name.slice(1), type: BIGINT } : { name, type: VARCHAR },
  );
  return { name: '', columns: typed, rows: () => rows };
}

/**
 * Columns of a table of INFORMATION_SCHEMA, as far as the version has them.
 *
 * @param list as behind SELECT: `Engine, TABLE_ROWS AS Rows`
 */
export function selected(
  { node }: StatementSession,
  table: string,
  list: string,
  where = (_row: readonly Value[]): boolean => true,
): Listing {
  const all = systemTable(node, 'information_schema', table) as SystemTable;
  const columns = list.split(/,\s+/).flatMap((item) => {
    const [own = '', name = own] = item.split(' AS ');
    const at = all.columns.findIndex((column) => column.name === own.toUpperCase());
    return all.columns[at] ? { name, type: all.columns[at].type, at } : [];
  });
  const pick = (row: readonly Value[]) => columns.map(({ at }) => row[at] ?? null);
  return { name: '', columns, rows: () => all.rows().filter(where).map(pick) };
}

/** The rows whose first column is like a pattern, in upper or lower case. */
export function whereLike({ name, columns, rows }: Listing, like: string): Listing {
  const pattern = likePattern(like);
  return { name, columns, rows: () => rows().filter(([first]) => pattern.test(String(first))) };
}

/** The answer that a client gets. */
export function answerOf({ columns, rows }: Listing): QueryResult {
  return {
    columns: columns.map(({ name }) => name),
    types: columns.map(({ type }) => type),
    rows: rows().map((row) => row.map((value, at) => toDatum(value, columns[at]?.type ?? VARCHAR))),
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  };
}

/** `%` is any text, `_` any character, and a backslash takes the meaning from both. */
function likePattern(like: string): Regexp {
  const source = like.replace(/\\(.)|[\s\S]/gu, (character, quoted: string | undefined) => {
    if (quoted === undefined && character === '%') return '.*';
    if (quoted === undefined && character === '_') return '.';
    return (quoted ?? character).replace(/[\\^$.*+?()[\]{}|/]/u, '\\$&');
  });
  return compileRegexp(`^${source}$`, 'is');
}
