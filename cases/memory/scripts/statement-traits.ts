/** What pressure may do to a read or a write of a script, and what can be checked afterwards. */
import { assignmentsIn, assignmentsOf } from '../../../base/sql-text/assignments.ts';
import { beginsWith, isPlainInsert, kindOf, verbOf } from '../../../base/sql-text/kind.ts';
import { nondeterminismOf } from '../../../base/sql-text/nondeterminism.ts';
import { definitionOf } from '../../../base/sql-text/tables.ts';
import {
  codeTokensOf,
  contentOf,
  functionAt,
  hasKeywords,
  isSymbol,
  keywordAt,
  mentions,
  type Token,
} from '../../../base/sql-text/tokens.ts';

export interface StatementTraits {
  readonly isWrite: boolean;
  /** The part of its result that SQL decides. */
  readonly determined: 'rows' | 'count' | 'nothing';
  /** Whether it is a write that a cancellation undoes as a whole. */
  readonly isAtomic: boolean;
  /** Whether it only inserts the rows that it lists. */
  readonly isPlainInsert: boolean;
  /** Whether even a cancelled execution changes what later statements see. */
  readonly leavesTraces: boolean;
}

/** These choose one of several equal values, or add numbers in some order. */
const GROUPS = ['group by', 'distinct', 'union', 'intersect', 'except', 'over'];
const AGGREGATE = /^(?:min|max|sum|avg|std\w*|var\w*|count)$/;

const SPLITS_WRITES = /^(?:@@)?(?:session\.)?tidb_(?:batch_|dml_type)/;

/**
 * @param sql for EXECUTE, the statement that was prepared
 * @param definitions the session's settings, and the statements that have defined its tables and views
 */
export function traitsOf(sql: string, definitions: readonly (readonly Token[])[]): StatementTraits {
  const tokens = codeTokensOf(sql);
  const isWrite = kindOf(sql) === 'write';
  const verb = verbOf(sql);
  const inserts = verb === 'insert' || verb === 'replace';
  const views = definitions.filter((one) => definitionOf(one)?.object === 'view');
  // BATCH commits in parts, and so keeps those that precede a cancellation.
  const isInParts = beginsWith(sql, 'batch') || definitions.some(splitsWrites);
  return {
    isWrite,
    determined: determinedPart(sql, tokens, views, definitions),
    isAtomic: isWrite && !isInParts,
    isPlainInsert: isPlainInsert(sql),
    leavesTraces:
      [tokens, ...views].some(changesCounters) ||
      (inserts && definitions.some(generatesValues)) ||
      (isWrite && isInParts && verb !== 'delete'),
  };
}

function determinedPart(
  sql: string,
  tokens: readonly Token[],
  views: readonly (readonly Token[])[],
  definitions: readonly (readonly Token[])[],
): StatementTraits['determined'] {
  const describes = kindOf(sql) === 'description' || beginsWith(sql, 'explain', 'desc', 'describe');
  const { constructs } = nondeterminismOf(tokens, views, { hasFixedClock: true });
  if (describes || constructs.length > 0) return 'nothing';
  const hasGroups = [tokens, ...views].some(
    (one) =>
      mentions(one, ...GROUPS) || one.some((_, at) => AGGREGATE.test(functionAt(one, at) ?? '')),
  );
  return hasGroups && [tokens, ...definitions].some(isInexact) ? 'count' : 'rows';
}

/** Whether it brings floats, case-insensitive strings, or an sql_mode that may allow loose groups. */
function isInexact(tokens: readonly Token[]): boolean {
  const settings = keywordAt(tokens, 0) === 'set' ? assignmentsOf(tokens) : [];
  if (settings.some(({ name }) => name === 'sql_mode')) return true;
  return tokens.some((token, at) => {
    if (['float', 'double', 'real'].includes(keywordAt(tokens, at))) return true;
    const before = tokens[isSymbol(tokens[at - 1], '=') ? at - 2 : at - 1];
    return /collat/.test(before?.text ?? '') && /_ci$/i.test(contentOf(token));
  });
}

function splitsWrites(tokens: readonly Token[]): boolean {
  return keywordAt(tokens, 0) === 'set' && tokens.some(({ text }) => SPLITS_WRITES.test(text));
}

/** Whether it assigns a user variable, or advances a sequence. */
function changesCounters(tokens: readonly Token[]): boolean {
  return tokens.some(
    (token, at) =>
      isSymbol(token, ':=') ||
      (token.kind === 'variable' && keywordAt(tokens, at - 1) === 'into') ||
      ['nextval', 'setval'].includes(functionAt(tokens, at) ?? '') ||
      hasKeywords(tokens, at, 'next value for'),
  );
}

function generatesValues(definition: readonly Token[]): boolean {
  if (keywordAt(definition, 0) === 'set') return false;
  return (
    mentions(definition, 'auto_increment', 'auto_random', 'serial') || changesCounters(definition)
  );
}

/** Whether a statement returns its session to the server's clock. */
export function unfixesTime(sql: string): boolean {
  return assignmentsIn(sql).some(({ name, value }) => {
    const text = value.map(contentOf).join('');
    return name === 'timestamp' && (text.toLowerCase() === 'default' || Number(text) === 0);
  });
}
