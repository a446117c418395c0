/**
 * Decides whether a statement only reads. It needs no grammar: every clause that writes or locks
 * has a reserved word, and TiDB has no stored functions, so those with side effects can be listed.
 */
import {
  functionAt,
  hasKeywords,
  isSymbol,
  type Token,
  withoutHints,
} from '../../../base/sql-text/tokens.ts';
import { executableComment, RefusedSql } from './tokens.ts';

const QUERY_KEYWORDS = ['select', 'with', 'table', 'values'];

const LOCKS = 'locks rows, which blocks other sessions: remove the clause';
const WRITES = 'changes data: only a read-only SELECT is accepted';

/** An earlier entry wins. */
const FORBIDDEN_CLAUSES: readonly (readonly [keywords: string, reason: string])[] = [
  ['for update', LOCKS],
  ['for share', LOCKS],
  ['lock', LOCKS],
  ['into', 'writes a file or a variable: remove the clause'],
  ['update', WRITES],
  ['delete', WRITES],
  ['insert', WRITES],
  ['replace', WRITES],
  ['as of timestamp', 'conflicts with the snapshot that the sweep reads: remove the clause'],
];

/** These keywords are also the names of string functions. */
const ALSO_FUNCTIONS = ['insert', 'replace'];

/** Source: the table `funcs` in TiDB's `expression/builtin.go`, v8.5. */
const SIDE_EFFECTS: ReadonlyMap<string, string> = new Map([
  ['nextval', 'advances a sequence'],
  ['setval', 'changes a sequence'],
  ['get_lock', 'takes a user lock'],
  ['release_lock', 'releases a user lock'],
  ['release_all_locks', 'releases user locks'],
  ['last_insert_id', 'uses the state of the session'],
  ['load_file', 'reads a file on the server'],
  ['sleep', 'only waits'],
  ['master_pos_wait', 'only waits'],
  ['benchmark', 'only consumes CPU time'],
]);

/**
 * Hints that would override the sweep's quota or time limit, or set any other variable.
 * Such a word before a comma, a dot or a closing parenthesis is the argument of another hint.
 */
const FORBIDDEN_HINT =
  /(?<![\w$])(?:set_var|memory_quota|max_execution_time|resource_group)(?![\w$])(?!\s*[,).])/;

/** Whether a statement begins as a query does. */
export function isQuery(tokens: readonly Token[]): boolean {
  const first = tokens.findIndex((token) => token.kind !== 'hint' && !isSymbol(token, '('));
  return QUERY_KEYWORDS.some((keyword) => hasKeywords(tokens, first, keyword));
}

/** Throws a `Refusal` unless the query reads without locks and has no side effect. */
export function assertReadOnly(query: readonly Token[]): void {
  assertNoSideEffects(query);
  const tokens = withoutHints(query);
  for (const [at, token] of tokens.entries()) {
    if (token.kind === 'executable') throw executableComment(token.start);
    if (isSymbol(token, ':=')) {
      throw new RefusedSql(
        token.start,
        ':= assigns a variable: use a window function or a subquery',
      );
    }
    const called = functionAt(tokens, at);
    if (called !== undefined && isSymbol(tokens[at - 1], '.')) {
      throw new RefusedSql(token.start, `the stored function ${called} may write: remove the call`);
    }
    if (ALSO_FUNCTIONS.includes(called ?? '')) continue;
    const [keywords, reason] = FORBIDDEN_CLAUSES.find(([k]) => hasKeywords(tokens, at, k)) ?? [];
    if (keywords) throw new RefusedSql(token.start, `${keywords.toUpperCase()} ${reason}`);
  }
}

/** Throws a `Refusal` for a hint or a function that acts beyond the tables of its statement. */
export function assertNoSideEffects(statement: readonly Token[]): void {
  for (const { kind, text, start } of statement) {
    const [hint] = (kind === 'hint' && FORBIDDEN_HINT.exec(text)) || [];
    if (hint === undefined) continue;
    const reason = 'changes the settings under which the statement runs';
    throw new RefusedSql(start, `the hint ${hint.toUpperCase()} ${reason}: remove it`);
  }
  const tokens = withoutHints(statement);
  for (const [at, { start }] of tokens.entries()) {
    const name = hasKeywords(tokens, at, 'next value for') ? 'nextval' : functionAt(tokens, at);
    const effect = SIDE_EFFECTS.get(name ?? '');
    if (effect) throw new RefusedSql(start, `${name?.toUpperCase()}() ${effect}: remove the call`);
  }
}
