/** What a statement is, as far as its keywords tell. Most answers need only its first tokens. */
import { Lexer } from './lexer.ts';
import {
  codeTokensOf,
  contentOf,
  depthsOf,
  hasKeywords,
  isString,
  isSymbol,
  keywordAt,
  mentions,
  type Token,
  tokensOf,
} from './tokens.ts';

/**
 * The rows of a `description`, such as SHOW or EXPLAIN, describe the server. A `session` statement
 * is SET, USE, PREPARE or DEALLOCATE. A `rollback` ends its transaction, so ROLLBACK TO has the kind
 * `savepoint`. A `program` defines or drops a trigger, a routine or an event.
 */
export type StatementKind =
  | 'read'
  | 'write'
  | 'description'
  | 'schema'
  | 'session'
  | 'begin'
  | 'commit'
  | 'rollback'
  | 'savepoint'
  | 'account'
  | 'program'
  | 'other';

const READS = ['select', 'table', 'values'];
const WRITES = ['insert', 'replace', 'update', 'delete'];
const EXPLAINS = ['explain', 'desc', 'describe'];

/** By the first keywords. An earlier entry wins. */
const KINDS: readonly (readonly [StatementKind, readonly string[]])[] = [
  ['read', [...READS, 'do']],
  ['write', WRITES],
  ['savepoint', ['savepoint', 'release', 'rollback to', 'rollback work to']],
  ['begin', ['begin', 'start transaction']],
  ['commit', ['commit']],
  ['rollback', ['rollback']],
  ['account', ['grant', 'revoke', 'set password', 'set role', 'set default role']],
  ['session', ['set', 'use', 'prepare', 'deallocate', 'drop prepare']],
  ['description', [...EXPLAINS, 'show', 'admin check', 'admin checksum', 'admin show']],
  ['schema', ['truncate', 'analyze', 'split']],
];

/** What CREATE, ALTER, DROP and RENAME act on. */
const OBJECTS: ReadonlyMap<string, StatementKind> = new Map([
  ...['table', 'tables', 'view', 'index', 'sequence', 'database', 'schema'].map(
    (word) => [word, 'schema'] as const,
  ),
  ...['trigger', 'procedure', 'function', 'event'].map((word) => [word, 'program'] as const),
  ...['user', 'role'].map((word) => [word, 'account'] as const),
]);

/** The words that may stand between such a verb and its object, apart from a definer. */
const MODIFIERS = new Set([
  ...['or', 'replace', 'global', 'temporary', 'unique', 'fulltext', 'spatial', 'vector'],
  ...['columnar', 'ignore', 'algorithm', 'undefined', 'merge', 'temptable'],
  ...['sql', 'security', 'definer', 'invoker', 'current_user', 'aggregate'],
]);

/** More tokens than any statement has up to its object. */
const HEAD_TOKENS = 32;

/** The first tokens of a statement, without hints and opening parentheses. */
export function headOf(sql: string, length = HEAD_TOKENS): Token[] {
  const tokens = tokensOf(sql, length);
  const isPlain = tokens.every(({ kind }) => kind !== 'hint') && !isSymbol(tokens[0], '(');
  if (isPlain) return tokens;
  const code = codeTokensOf(sql);
  const first = code.findIndex((token) => !isSymbol(token, '('));
  return code.slice(first, first + length);
}

/** In lower case. Sessions ask this of every statement, so the usual case needs no token. */
export function firstWordOf(sql: string): string {
  const lexer = new Lexer(sql);
  lexer.next();
  return lexer.kind === 'word' ? lexer.lexeme.toLowerCase() : keywordAt(headOf(sql, 1), 0);
}

/** Whether a statement begins with one of these sequences of up to three keywords. */
export function beginsWith(sql: string, ...sequences: readonly string[]): boolean {
  const first = firstWordOf(sql);
  if (!sequences.some((keywords) => keywords.startsWith(first))) return false;
  const head = headOf(sql, 3);
  return sequences.some((keywords) => hasKeywords(head, 0, keywords));
}

/**
 * The keyword that says what a statement does, in lower case. That is the first one, except after
 * WITH, BATCH and EXPLAIN ANALYZE, which only lead up to the statement that is executed.
 */
export function verbOf(sql: string): string {
  const first = firstWordOf(sql);
  const isAnalyzed = EXPLAINS.includes(first) && keywordAt(headOf(sql, 2), 1) === 'analyze';
  if (first !== 'with' && first !== 'batch' && !isAnalyzed) return first;
  const tokens = codeTokensOf(sql);
  const depths = depthsOf(tokens);
  const isVerb = (word: string): boolean => READS.includes(word) || WRITES.includes(word);
  const at = depths.findIndex((depth, i) => depth === 0 && isVerb(keywordAt(tokens, i)));
  return keywordAt(tokens, at) || 'select';
}

export function kindOf(sql: string): StatementKind {
  const first = firstWordOf(sql);
  if (WRITES.includes(first)) return 'write';
  if (first === 'select') return 'read';
  if (WRITES.includes(verbOf(sql))) return 'write';
  if (first === 'with') return 'read';
  const head = headOf(sql);
  const known = KINDS.find(([, starts]) => starts.some((start) => hasKeywords(head, 0, start)));
  return known?.[0] ?? OBJECTS.get(keywordAt(head, objectAt(head))) ?? 'other';
}

/** Whether a statement reads or writes rows, and so leaves its transaction open. */
export function isOnRows(sql: string): boolean {
  const verb = verbOf(sql);
  return READS.includes(verb) || WRITES.includes(verb);
}

/** Whether a statement only inserts the rows that it lists. */
export function isPlainInsert(sql: string): boolean {
  return beginsWith(sql, 'insert', 'replace') && !mentions(codeTokensOf(sql), 'select', 'table');
}

/** The index of the word, such as TABLE, that says what is created, altered, dropped or renamed. */
export function objectAt(tokens: readonly Token[]): number {
  if (!['create', 'alter', 'drop', 'rename'].includes(keywordAt(tokens, 0))) return -1;
  return tokens.findIndex((token, at) => {
    const before = tokens[at - 1];
    const isValue = isSymbol(before, '=') || before?.text === '@';
    return at > 0 && token.mayBeKeyword && !isValue && !MODIFIERS.has(token.text);
  });
}

/** The statement in the string of a PREPARE; undefined for any other, or if a variable holds it. */
export function preparedIn(tokens: readonly Token[]): string | undefined {
  const strings = tokens.slice(3, keywordAt(tokens, 0) === 'prepare' ? undefined : 0);
  return strings.length > 0 && strings.every(isString)
    ? strings.map(contentOf).join('')
    : undefined;
}
