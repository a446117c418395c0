import { isName, type Token } from '../../../base/sql-text/tokens.ts';
import { UsageError } from '../../../base/usage-error.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { assertReadOnly } from './read-only.ts';
import { acceptedTokensOf, RefusedSql } from './tokens.ts';

/**
 * Applies the guards to the views that a query may read, directly or through other views, and
 * returns their definitions. A view counts if the query has its name and that of its database, or
 * runs in that database. Throws a `UsageError` for one that is not read-only.
 */
export async function guardedViews(
  session: Session,
  query: readonly Token[],
  database = '',
): Promise<Token[][]> {
  const { rows } = await session.execute(
    'SELECT table_schema, table_name, view_definition FROM information_schema.views',
  );
  const unread = new Set(rows.map((row) => row.map(String)));
  const names = new Set([database.toLowerCase(), ...namesIn(query)]);
  const definitions: Token[][] = [];
  for (let known = 0; known < names.size; ) {
    known = names.size;
    for (const view of unread) {
      const [schema = '', name = '', definition = ''] = view;
      if (!names.has(schema.toLowerCase()) || !names.has(name.toLowerCase())) continue;
      unread.delete(view);
      const tokens = guardedDefinition(`${schema}.${name}`, definition);
      definitions.push(tokens);
      for (const used of namesIn(tokens)) names.add(used);
    }
  }
  return definitions;
}

function guardedDefinition(view: string, definition: string): Token[] {
  try {
    const tokens = acceptedTokensOf(definition);
    assertReadOnly(tokens);
    return tokens;
  } catch (error) {
    if (!(error instanceof RefusedSql)) throw error;
    throw new UsageError(`the query reads the view ${view}, in which ${error.message}`);
  }
}

function namesIn(tokens: readonly Token[]): string[] {
  return tokens.filter(isName).map(({ text }) => text.replaceAll('``', '`'));
}
