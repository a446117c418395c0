/** Decides which statements of a script are not sent. */
import { assignmentsOf } from '../../../base/sql-text/assignments.ts';
import { beginsWith, headOf, kindOf, preparedIn, verbOf } from '../../../base/sql-text/kind.ts';
import { hasCredentials } from '../../../base/sql-text/secrets.ts';
import { definitionOf } from '../../../base/sql-text/tables.ts';
import {
  codeTokensOf,
  functionAt,
  hasKeywords,
  isName,
  isSymbol,
  keywordAt,
  mentions,
  type Token,
  tokensOf,
  withoutHints,
} from '../../../base/sql-text/tokens.ts';

/** Each completes "left out, because". None quotes the statement, which may have a password. */
export const REASONS = {
  accounts: 'it manages accounts',
  files: 'it reads or writes a file',
  waits: 'it waits',
  server: 'it changes the whole server',
  limits: 'it changes the memory quota, the time limit or the snapshot',
  database: 'it uses a database of the server itself',
  program: 'TiDB has no triggers, routines or events',
  unclosed: 'a quote or a comment is not closed',
  encoding: 'it is not valid UTF-8: convert the file, or dump it with --hex-blob',
  csv: 'it is not CSV as Dumpling writes it by default: dump it again without CSV options',
  fields: 'it has another number of fields than the first line',
  header: 'it names a column that no table has',
  unknown: 'Wavetank does not run this kind of statement',
  command: "Wavetank does not run the client's commands",
  shell: 'it is a shell command',
  undoes: 'it undoes a migration',
  directive: 'Wavetank does not run this directive',
  connection: 'it belongs to another connection',
  variable: 'it depends on a variable whose value is not known',
} as const;

const WAITS = ['sleep', 'benchmark', 'get_lock'];
const PROTECTED_DATABASES = ['mysql', 'sys', 'wavetank'];
const LIMIT_SETTING =
  /mem_quota|memory_quota|oom_action|max_execution_time|tidb_snapshot|tidb_read_staleness/;

/** Statements that only describe earlier ones, and the locks of a dump, which TiDB ignores. */
export function isIgnored(sql: string): boolean {
  const head = headOf(sql, 8);
  if (keywordAt(head, 0) === 'alter') return mentions(head, 'disable keys', 'enable keys');
  if (kindOf(sql) === 'description' && mentions(head, 'for connection')) return true;
  const locks = ['lock table', 'lock tables', 'unlock table', 'unlock tables'];
  return beginsWith(sql, 'show warnings', 'show errors', 'trace', ...locks);
}

/**
 * Undefined if the statement may be sent.
 *
 * @param known the reason that its place in the file gives
 */
export function whyLeftOut(sql: string, known?: string): string | undefined {
  const kind = kindOf(sql);
  if (kind === 'account') return REASONS.accounts;
  if (known !== undefined) return known;
  const all = tokensOf(sql);
  const tokens = withoutHints(all);
  if (hasCredentials(tokens)) return REASONS.accounts;
  if (tokens.at(-1)?.kind === 'unclosed') return REASONS.unclosed;
  if (kind === 'program' || beginsWith(sql, 'call')) return REASONS.program;
  if (beginsWith(sql, 'load', 'import', 'backup', 'restore')) return REASONS.files;
  if (kind === 'other' && mentions(tokens, 'placement policy')) return REASONS.server;
  if (kind === 'other' && !beginsWith(sql, 'execute')) return REASONS.unknown;
  if (all.some(({ kind, text }) => kind === 'hint' && LIMIT_SETTING.test(text)))
    return REASONS.limits;
  const prepared = preparedIn(tokens);
  if (prepared !== undefined) return whyLeftOut(prepared);
  return whyNotConfined(tokens) ?? (keywordAt(tokens, 0) === 'set' ? whyNotSet(tokens) : undefined);
}

/** Policies belong to the server and are left out, so it would refuse a table that names one. */
export function withoutPlacement(sql: string): string {
  if (!beginsWith(sql, 'create table', 'create database', 'create schema')) return sql;
  const tokens = codeTokensOf(sql);
  return tokens.reduceRight((rest, token, at) => {
    if (!hasKeywords(tokens, at, 'placement policy')) return rest;
    const name = tokens[at + (isSymbol(tokens[at + 2], '=') ? 3 : 2)];
    const first = keywordAt(tokens, at - 1) === 'default' ? tokens[at - 1] : token;
    return name ? rest.slice(0, first?.start) + rest.slice(name.end) : rest;
  }, sql);
}

function whyNotConfined(tokens: readonly Token[]): string | undefined {
  const { object, names = [] } = definitionOf(tokens) ?? {};
  const used = keywordAt(tokens, 0) === 'use' ? tokens[1]?.text : undefined;
  const database = object === 'database' ? names[0]?.toLowerCase() : used;
  if (PROTECTED_DATABASES.includes(database ?? '')) return REASONS.database;
  for (const [at, token] of tokens.entries()) {
    if (!isName(token)) continue;
    const called = functionAt(tokens, at) ?? '';
    const isTable = ['into', 'table', 'exists', 'references'].includes(keywordAt(tokens, at - 1));
    if (WAITS.includes(called) && !isTable) return REASONS.waits;
    if (called === 'load_file' && !isTable) return REASONS.files;
    // The server reads `1.0into` as a number and a keyword, so INTO itself may be hidden.
    const isFile =
      hasKeywords(tokens, at, 'outfile') || hasKeywords(tokens, at - 1, 'into dumpfile');
    if (isFile) return REASONS.files;
    if (token.text === 'mysql' && isSymbol(tokens[at + 1], '.')) return REASONS.database;
  }
  return undefined;
}

function whyNotSet(tokens: readonly Token[]): string | undefined {
  for (const { scope, name } of assignmentsOf(tokens)) {
    if (scope === 'user') continue;
    if (scope === 'global' || name === 'config') return REASONS.server;
    if (name === 'password') return REASONS.accounts;
    if (LIMIT_SETTING.test(name)) return REASONS.limits;
  }
  return undefined;
}

/** Whether later statements would meet a missing table, column or row without this one. */
export function fillsTables(sql: string): boolean {
  const kind = kindOf(sql);
  if (kind === 'account' || kind === 'program') return false;
  const tokens = codeTokensOf(sql);
  if (tokens.some(({ text }, at) => text === 'mysql' && isSymbol(tokens[at + 1], '.')))
    return false;
  if (['insert', 'replace', 'import', 'call', 'source', 'restore'].includes(verbOf(sql)))
    return true;
  if (sql.startsWith('\\.')) return true;
  // Text that is no SQL takes the next statement with it, because no semicolon ends it.
  const inside = [
    'create table',
    'create temporary table',
    'alter table',
    'insert into',
    'load data',
  ];
  return kind !== 'description' && mentions(tokens, ...inside);
}
