/**
 * Finds the constructs whose result SQL leaves open. A spill changes the order in which rows reach
 * an operator, so with one of them a correct server may return another result.
 */
import type { Nondeterminism } from '../../../checker/quota/sweep.ts';
import { depthsOf, functionAt, hasKeywords, isName, type Token, withoutHints } from './tokens.ts';

const ORDER_DEPENDENT = new Set([
  ...['group_concat', 'json_arrayagg', 'json_objectagg', 'any_value'],
  ...['approx_count_distinct', 'approx_percentile'],
  ...['row_number', 'ntile', 'lag', 'lead', 'first_value', 'last_value', 'nth_value'],
]);

const VOLATILE_FUNCTIONS = new Set([
  ...['rand', 'random_bytes', 'uuid', 'uuid_short', 'now', 'sysdate', 'curdate', 'curtime'],
  ...['unix_timestamp', 'found_rows', 'row_count', 'lastval', 'is_free_lock', 'is_used_lock'],
]);

/** Functions that need no parentheses, and the databases that no snapshot covers. */
const VOLATILE_NAME =
  /^(?:(?:current|utc)_(?:date|time|timestamp)|localtime(?:stamp)?|\w+_schema|tablesample)$/;

/** With these, the values of the outermost SELECT decide how many rows it returns. */
const FILTERS_BY_VALUE = ['distinct', 'having', 'union', 'except', 'intersect'];

/** @param views the definitions of the views that the query reads */
export function nondeterminismOf(
  query: readonly Token[],
  views: readonly (readonly Token[])[],
  sqlMode: string,
): Nondeterminism {
  const allowsLooseGroups = !/ONLY_FULL_GROUP_BY/i.test(sqlMode);
  const constructs = new Set<string>();
  let affectsRowCount = false;
  for (const statement of [query, ...views]) {
    const tokens = withoutHints(statement);
    const depths = depthsOf(tokens);
    const has = (keywords: string) => tokens.some((_, at) => hasKeywords(tokens, at, keywords));
    const isSimple = statement === query && !FILTERS_BY_VALUE.some(has);
    const hasSubqueries = tokens.some(
      (_, at) => depths[at] !== 0 && hasKeywords(tokens, at, 'select'),
    );
    for (const at of tokens.keys()) {
      const volatile = volatileAt(tokens, at);
      const construct = volatile ?? orderDependentAt(tokens, at, allowsLooseGroups);
      if (construct === undefined) continue;
      constructs.add(construct);
      const isOutermost = depths[at] === 0 || !hasSubqueries;
      const isFinalLimit = construct === 'LIMIT' && statement === query && depths[at] === 0;
      affectsRowCount ||= volatile !== undefined || !(isFinalLimit || (isSimple && isOutermost));
    }
  }
  return { constructs: [...constructs], affectsRowCount };
}

function volatileAt(tokens: readonly Token[], at: number): string | undefined {
  const token = tokens[at];
  if (!isName(token)) return undefined;
  const isVolatile =
    VOLATILE_NAME.test(token.text) || VOLATILE_FUNCTIONS.has(functionAt(tokens, at) ?? '');
  return isVolatile ? token.text.toUpperCase() : undefined;
}

function orderDependentAt(tokens: readonly Token[], at: number, allowsLooseGroups: boolean) {
  const called = functionAt(tokens, at) ?? '';
  if (ORDER_DEPENDENT.has(called)) return called.toUpperCase();
  if (hasKeywords(tokens, at, 'limit') || hasKeywords(tokens, at, 'fetch')) return 'LIMIT';
  if (hasKeywords(tokens, at, 'rows')) return 'a ROWS frame';
  const isLoose = allowsLooseGroups && hasKeywords(tokens, at, 'group by');
  return isLoose ? 'GROUP BY without ONLY_FULL_GROUP_BY' : undefined;
}

/** Whether the query orders its result. */
export function isOrdered(query: readonly Token[]): boolean {
  const depths = depthsOf(query);
  return query.some((_, at) => depths[at] === 0 && hasKeywords(query, at, 'order by'));
}
