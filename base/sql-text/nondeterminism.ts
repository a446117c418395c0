/**
 * Finds the constructs whose result SQL leaves open. A spill changes the order in which rows reach
 * an operator, so with one of them a correct server may return another result.
 */
import {
  depthsOf,
  functionAt,
  hasKeywords,
  isName,
  isSymbol,
  keywordAt,
  mentions,
  type Token,
  withoutHints,
} from './tokens.ts';

interface OpenConstructs {
  readonly constructs: readonly string[];
  /** Whether even the number of rows may differ. */
  readonly affectsRowCount: boolean;
}

interface SessionSettings {
  /** Whether its sql_mode lacks ONLY_FULL_GROUP_BY. */
  readonly allowsLooseGroups?: boolean;
  /** Whether it has set `timestamp`. */
  readonly hasFixedClock?: boolean;
}

/**
 * APPROX_COUNT_DISTINCT is not among them: its sample is chosen by a fixed hash, so its result
 * depends only on the set of values. Source: TiDB `executor/aggfuncs/func_count_distinct.go`.
 */
const ORDER_DEPENDENT = new Set([
  ...['group_concat', 'json_arrayagg', 'json_objectagg', 'any_value', 'approx_percentile'],
  ...['row_number', 'ntile', 'lag', 'lead', 'first_value', 'last_value', 'nth_value'],
]);

const VOLATILE_FUNCTIONS = new Set([
  ...['rand', 'random_bytes', 'uuid', 'uuid_short', 'uuid_v4', 'uuid_v7', 'sysdate'],
  ...['found_rows', 'row_count', 'last_insert_id', 'connection_id'],
  ...['nextval', 'lastval', 'setval', 'is_free_lock', 'is_used_lock'],
]);

const CLOCK_FUNCTIONS = ['now', 'curdate', 'curtime', 'unix_timestamp'];

/** These functions need no parentheses. */
const CLOCK_KEYWORD = /^(?:(?:current|utc)_(?:date|time|timestamp)|localtime(?:stamp)?)$/;

/** No snapshot covers these databases. */
const SERVER_DATABASE = /^(?:information|performance|metrics|workload)_schema$/;

/** With these, the values of the outermost SELECT decide how many rows it returns. */
const FILTERS_BY_VALUE = ['distinct', 'having', 'union', 'except', 'intersect'];

/** @param views the definitions of the views that the query reads */
export function nondeterminismOf(
  query: readonly Token[],
  views: readonly (readonly Token[])[],
  { allowsLooseGroups = false, hasFixedClock = false }: SessionSettings,
): OpenConstructs {
  const constructs = new Set<string>();
  let affectsRowCount = false;
  for (const statement of [query, ...views]) {
    const tokens = withoutHints(statement);
    const depths = depthsOf(tokens);
    const isSimple = statement === query && !mentions(tokens, ...FILTERS_BY_VALUE);
    const hasSubqueries = tokens.some(
      (_, at) => depths[at] !== 0 && hasKeywords(tokens, at, 'select'),
    );
    for (const at of tokens.keys()) {
      const volatile = volatileAt(tokens, at) ?? (hasFixedClock ? undefined : clockAt(tokens, at));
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
  const token = tokens[at] as Token;
  if (hasKeywords(tokens, at, 'next value for')) return 'NEXTVAL';
  const called = functionAt(tokens, at) ?? '';
  // Most of TiDB's own functions and many system variables show the state of the server.
  const isVolatile =
    VOLATILE_FUNCTIONS.has(called) ||
    (called.startsWith('tidb_') && keywordAt(tokens, at - 1) !== 'into') ||
    (token.kind === 'variable' && token.text.startsWith('@@')) ||
    isSymbol(token, ':=') ||
    keywordAt(tokens, at) === 'tablesample' ||
    (isName(token) && SERVER_DATABASE.test(token.text));
  return isVolatile ? token.text.toUpperCase() : undefined;
}

function clockAt(tokens: readonly Token[], at: number): string | undefined {
  const readsClock =
    CLOCK_FUNCTIONS.includes(functionAt(tokens, at) ?? '') ||
    CLOCK_KEYWORD.test(keywordAt(tokens, at));
  return readsClock ? tokens[at]?.text.toUpperCase() : undefined;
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
