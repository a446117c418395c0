import type { QueryResult } from '../../shared/session.ts';
import { compileRegexp, type Regexp } from '../executor/expression/regexp.ts';
import { toDatum, type Value } from '../executor/expression/value.ts';
import type { SystemTable } from '../information-schema/described-table.ts';
import { systemTable } from '../information-schema/index.ts';
import { BIGINT, type SqlType, TEXT } from '../schema/catalog-type.ts';
import type { StatementSession } from '../session/statement-session.ts';

/** Rows of a SHOW before LIKE and WHERE are applied, as an unnamed table. */
export type Listing = SystemTable;

const VARCHAR: SqlType = { ...TEXT, length: 256 };

/** Builds a listing. Columns are strings, except that a name starting with `#` marks an integer. */
export function listing(columns: readonly string[], rows: readonly (readonly Value[])[]): Listing {
  const typed = columns.map((name) =>
    name.startsWith('#') ? { name: name.slice(1), type: BIGINT } : { name, type: VARCHAR },
  );
  return { name: '', columns: typed, rows: () => rows };
}

/**
 * Selects columns of an INFORMATION_SCHEMA table, skipping those that the version lacks.
 *
 * @param list a select list: `Engine, TABLE_ROWS AS Rows`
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

/** The rows whose first column matches a LIKE pattern, ignoring case. */
export function whereLike({ name, columns, rows }: Listing, like: string): Listing {
  const pattern = likePattern(like);
  return { name, columns, rows: () => rows().filter(([first]) => pattern.test(String(first))) };
}

/** Converts a listing to a query result. */
export function resultOf({ columns, rows }: Listing): QueryResult {
  return {
    columns: columns.map(({ name }) => name),
    types: columns.map(({ type }) => type),
    rows: rows().map((row) => row.map((value, at) => toDatum(value, columns[at]?.type ?? VARCHAR))),
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  };
}

/** `%` matches any string, `_` any character, and a backslash escapes both. */
function likePattern(like: string): Regexp {
  const source = like.replace(/\\(.)|[\s\S]/gu, (character, quoted: string | undefined) => {
    if (quoted === undefined && character === '%') return '.*';
    if (quoted === undefined && character === '_') return '.';
    return (quoted ?? character).replace(/[\\^$.*+?()[\]{}|/]/u, '\\$&');
  });
  return compileRegexp(`^${source}$`, 'is');
}
