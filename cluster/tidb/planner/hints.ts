import { ER } from '../../../base/error-codes.ts';
import type { Select } from '../sql/ast/ast.ts';
import { aliasesIn, hasSubquery } from '../sql/ast/walk.ts';
import { UNREADABLE } from '../sql/parser/tokenizer.ts';
import { type PlanEnvironment, type PlanState, warnOfNoop } from './scope.ts';

/** Join hints, which name the table to be joined. */
const JOINS = ['HASH_JOIN', 'MERGE_JOIN', 'INL_JOIN', 'INL_HASH_JOIN', 'INL_MERGE_JOIN'] as const;

export interface JoinHint {
  readonly hint: (typeof JOINS)[number];
  /** In lower case. */
  readonly tables: readonly string[];
}

/** USE_INDEX, FORCE_INDEX or IGNORE_INDEX. */
interface IndexChoice {
  readonly action: 'use' | 'ignore';
  readonly table: string;
  /** In lower case. An empty list means that no index is to be used. */
  readonly indexes: readonly string[];
}

export class Hints {
  aggregation: 'HASH_AGG' | 'STREAM_AGG' | undefined = undefined;
  readonly joins: JoinHint[] = [];
  /** Tables named by NO_HASH_JOIN. */
  readonly noHashJoin: string[] = [];
  readonly indexes: IndexChoice[] = [];
  /** STRAIGHT_JOIN: tables are joined in source order. */
  keepsOrder = false;
  /** LEADING: these are joined first, in this order. */
  leading: readonly string[] = [];
}

const HINT = /^(\w+)\s*(?:\(([\s\S]*)\))?$/;

/** Older names of the same hints. */
const SYNONYMS: Readonly<Record<string, string>> = {
  TIDB_HJ: 'HASH_JOIN',
  TIDB_SMJ: 'MERGE_JOIN',
  TIDB_INLJ: 'INL_JOIN',
  SM_JOIN: 'MERGE_JOIN',
  FORCE_INDEX: 'USE_INDEX',
};

/** Former names of join hints; messages name both. */
const FORMER: Readonly<Partial<Record<JoinHint['hint'], string>>> = {
  HASH_JOIN: 'TIDB_HJ',
  MERGE_JOIN: 'TIDB_SMJ',
  INL_JOIN: 'TIDB_INLJ',
};

/** Hints and options that do not affect the plan here. SET_VAR is applied earlier. */
// biome-ignore format: a word list is easier to scan in rows
const IGNORED: ReadonlySet<string> = new Set([
  'READ_FROM_STORAGE', 'QB_NAME', 'USE_TOJA', 'IGNORE_PLAN_CACHE', 'USE_PLAN_CACHE',
  'NO_INDEX_MERGE', 'READ_CONSISTENT_REPLICA', 'AGG_TO_COP', 'LIMIT_TO_COP', 'TIME_RANGE',
  'NTH_PLAN', 'USE_INDEX_MERGE', 'RESOURCE_GROUP', 'SET_VAR', 'HASH_JOIN_BUILD',
  'SQL_CALC_FOUND_ROWS', 'HASH_JOIN_PROBE', 'NO_MERGE_JOIN', 'NO_INDEX_JOIN', 'ORDER_INDEX',
  'NO_ORDER_INDEX', 'MERGE', 'NO_DECORRELATE', 'SEMI_JOIN_REWRITE',
]);

/** Interprets a query's hints, such as `HASH_JOIN(t1, t2)`. Unknown ones only cause a warning. */
export function readHints(select: Select, env: PlanEnvironment): Hints {
  const { state } = env;
  const hints = new Hints();
  const known = aliasesIn(select.from);
  const misplaced: string[] = [];
  for (const text of select.hints) {
    const [, word = '', inside = ''] = HINT.exec(text.trim()) ?? [];
    const name = SYNONYMS[word.toUpperCase()] ?? word.toUpperCase();
    const names = namesIn(inside);
    const join = JOINS.find((each) => each === name);
    if (text.startsWith(UNREADABLE)) state.warn(ER.PARSE_ERROR, text);
    else if (join !== undefined) hints.joins.push({ hint: join, tables: names });
    else if (name === 'HASH_AGG' || name === 'STREAM_AGG') hints.aggregation = name;
    else if (name === 'STRAIGHT_JOIN') hints.keepsOrder = true;
    else if (name === 'NO_HASH_JOIN') hints.noHashJoin.push(...names);
    else if (name === 'LEADING') hints.leading = names;
    else if (name === 'USE_INDEX' || name === 'IGNORE_INDEX') {
      const [table = '', ...indexes] = names;
      hints.indexes.push({ action: name === 'USE_INDEX' ? 'use' : 'ignore', table, indexes });
      const isOwn = !inside.includes('@');
      if (isOwn && !known.includes(table)) misplaced.push(withoutTable(word, inside, env.database));
    } else if (!IGNORED.has(name) && !applyStatementHint(name, inside, state)) {
      state.warn(
        ER.UNSUPPORTED_HINT,
        `Optimizer hint ${name} is not supported by TiDB and is ignored`,
      );
    }
  }
  const calcsFoundRows = select.hints.some((hint) => hint.toUpperCase() === 'SQL_CALC_FOUND_ROWS');
  if (calcsFoundRows) warnOfNoop('SQL_CALC_FOUND_ROWS', env);
  if (select.groupBy.some((key) => key.descending)) warnOfNoop('GROUP BY expr ASC|DESC', env);
  for (const message of misplaced) state.warn(ER.INTERNAL_ERROR, message);
  // In a query without joins, a join hint matches no table.
  const joins = select.from?.kind === 'join' || hasSubquery([select.items, select.where]);
  for (const hint of hints.joins) {
    const missing = hint.tables.filter((table) => !joins || !known.includes(table));
    if (missing.length === 0) continue;
    const message = `There are no matching table names for (${missing.join(', ')}) in optimizer hint ${hintText(hint)}. Maybe you can use the table alias name`;
    state.warn(ER.INTERNAL_ERROR, message);
  }
  return hints;
}

/** Of the hints of an INSERT, UPDATE or DELETE, only MEMORY_QUOTA is simulated. */
export function applyWriteHints(hints: readonly string[], state: PlanState): void {
  for (const text of hints) {
    const [, word = '', inside = ''] = HINT.exec(text.trim()) ?? [];
    if (word.toUpperCase() === 'MEMORY_QUOTA') applyStatementHint('MEMORY_QUOTA', inside, state);
  }
}

/** Applies a statement-level hint; returns false if this is not one. */
function applyStatementHint(name: string, inside: string, state: PlanState): boolean {
  const [, digits, unit = ''] = /^\s*(?:@\w+\s+)?(\d+)\s*(MB|GB)?\s*$/i.exec(inside) ?? [];
  if (digits === undefined) return false;
  const value = Number(digits);
  if (name === 'MAX_EXECUTION_TIME' && unit === '') state.statementHints.maxExecutionMs = value;
  else if (name === 'MEMORY_QUOTA') {
    state.statementHints.memoryQuota = value * (unit.toUpperCase() === 'GB' ? 2 ** 30 : 2 ** 20);
    if (value === 0)
      state.warn(ER.INTERNAL_ERROR, 'Setting the MEMORY_QUOTA to 0 means no memory limit');
  } else return false;
  return true;
}

/** The warning for an index hint on a table that is not in the query. */
function withoutTable(word: string, inside: string, database: string): string {
  const [written = ''] = inside
    .trim()
    .replaceAll('`', '')
    .toLowerCase()
    .split(/[\s,]+/);
  const table = written.includes('.') ? written : `${database}.${written}`;
  const all = [table, ...namesIn(inside).slice(1)].join(', ');
  return `${word.toLowerCase()}(${all}) is inapplicable, check whether the table(${table}) exists`;
}

/** The names in a hint's argument list, in lower case and without query blocks. */
function namesIn(inside: string): string[] {
  return inside
    .split(/[\s,]+/)
    .filter((name) => name !== '' && !name.startsWith('@'))
    .map((name) => name.replace(/@.*$/, '').replaceAll('`', '').replace(/^.*\./, '').toLowerCase());
}

function hintText({ hint, tables }: JoinHint): string {
  const names = [hint, FORMER[hint]].filter((name) => name !== undefined);
  return names.map((name) => `/*+ ${name}(${tables.join(', ')}) */`).join(' or ');
}

/**
 * The warning for an inapplicable join hint. Source: TiDB `exhaust_physical_plans.go`.
 *
 * @param equal whether the join has an equality condition
 */
export function inapplicable(joinHint: JoinHint, equal: boolean): string {
  const why = equal || joinHint.hint === 'MERGE_JOIN' ? '' : ' without column equal ON condition';
  return `Optimizer Hint ${hintText(joinHint)} is inapplicable${why}`;
}
