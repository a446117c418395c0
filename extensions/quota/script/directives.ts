/**
 * Removes the statements that dumps and bug reports have around their tables and their query. It
 * only edits text, and the guards judge what remains.
 */

import { assignmentsOf, type SetAssignment } from '../../../base/sql-text/assignments.ts';
import { lineFeedsIn } from '../../../base/sql-text/lexer.ts';
import { hasKeywords, type Token } from '../../../base/sql-text/tokens.ts';
import { isConfined } from '../guard/assignments.ts';
import { isQuery } from '../guard/read-only.ts';
import { acceptedStatementsOf, type TokenizedStatement } from '../guard/statements.ts';
import { RefusedSql } from '../guard/tokens.ts';
import { blanked } from './executable-comments.ts';
import type { Ignored } from './ignored.ts';

const OWN_DATABASE = "because the tables are created in Wavetank's own database";
const VIEW = /^(?:create|drop) (?:(?!select |table |as )\S+ ){0,20}view (?:if exists )?(\S+)/;

/** Statements without an effect on a sweep, by their first words. */
const IRRELEVANT: readonly (readonly [start: RegExp, what: string])[] = [
  [/^(?:un)?lock tables?\b/, 'LOCK TABLES and UNLOCK TABLES'],
  [/^alter table \S+ (?:dis|en)able keys$/, 'DISABLE KEYS and ENABLE KEYS'],
  [/^(?:begin|start transaction|commit)\b/, 'BEGIN and COMMIT'],
  [/^(?:show\b|desc(?:ribe)? \S+$)/, 'SHOW and DESCRIBE'],
];
/** The queries with which a bug report describes its server. */
const SERVER_INFO = /^select (?:(?:tidb_)?version \( \)|@@\S+)$/;
const EXPLAIN = /^(?:explain|desc|describe)(?: analyze)?(?: format = \S+)?(?= )/;
/** The variables in which a dump saves the settings that it changes. */
const SAVED = /^@(?:old_|saved_|mysqldump_)/;

const CONNECTION_CHARSET = /^(?:names|charset|character|character_set_\w+|collation_connection)$/;
const SET_BY_SWEEP = ['tidb_mem_quota_query', 'max_execution_time', 'autocommit'];
/** Statements that start with SET, and are no assignments. The guards refuse them. */
const ADMINISTRATION = ['password', 'role', 'default', 'config', 'resource', 'binding'];

export interface Script {
  /** The statements that remain, each on its original line. */
  readonly sql: string;
  /** The database of USE, unless the file creates its own tables. */
  readonly database: string | undefined;
}

/** Throws a `Refusal`. */
export function withoutDirectives(text: string, ignored: Ignored): Script {
  const directives = new Directives(text, ignored);
  return { sql: directives.edited(), database: directives.database };
}

class Directives {
  database: string | undefined = undefined;
  private used: string | undefined = undefined;
  /** The latest values of session variables, and those that a dump has saved in user variables. */
  private readonly settings = new Map<string, string>();
  private readonly saved = new Map<string, string>();
  private readonly statements: readonly TokenizedStatement[];
  private readonly createsTables: boolean;
  private readonly createdDatabases: ReadonlySet<string | undefined>;
  /** The last query of the file. */
  private readonly query: TokenizedStatement | undefined;
  private readonly queryText: string;
  private readonly queryNames: ReadonlySet<string>;

  constructor(
    private readonly text: string,
    private readonly ignored: Ignored,
  ) {
    this.statements = acceptedStatementsOf(text);
    const starts = this.statements.map(startOf);
    this.createsTables = starts.some((start) => start.startsWith('create table '));
    this.createdDatabases = new Set(starts.map((start) => databaseIn('create', start)));
    const queries = this.statements.filter((statement) => isQuery(withoutExplain(statement)));
    this.query = queries.findLast((one) => !SERVER_INFO.test(startOf(one))) ?? queries.at(-1);
    const tokens = this.query === undefined ? [] : withoutExplain(this.query);
    this.queryText = this.spelling(tokens);
    this.queryNames = new Set(tokens.map((token) => token.text));
  }

  edited(): string {
    let done = 0;
    const parts = this.statements.map((statement) => {
      const { start = 0 } = statement.tokens[0] ?? {};
      const before = this.text.slice(done, start);
      done = start + statement.sql.length;
      return before + this.replacementOf(statement);
    });
    return parts.join('') + this.text.slice(done);
  }

  private replacementOf(statement: TokenizedStatement): string {
    const { sql, tokens, line } = statement;
    if (hasKeywords(tokens, 0, 'set')) return this.editedSet(statement);
    if (statement === this.query) {
      const length = (withoutExplain(statement)[0]?.start ?? 0) - (tokens[0]?.start ?? 0);
      if (length > 0) this.ignored.add(line, 'EXPLAIN, because the sweep runs the query itself');
      return blanked(sql.slice(0, length)) + sql.slice(length);
    }
    if (hasKeywords(tokens, 0, 'use') && tokens.length === 2) {
      this.use(statement);
      return blanked(sql);
    }
    const what = this.whyIrrelevant(statement);
    if (what === undefined) return sql;
    this.ignored.add(line, what);
    return blanked(sql);
  }

  private use({ tokens: [, token], line }: TokenizedStatement): void {
    const { start = 0, end = 0 } = token ?? {};
    const name = this.text.slice(start, end).replaceAll(/^[`"']|[`"']$/g, '');
    if ((this.used ?? name).toLowerCase() !== name.toLowerCase()) {
      throw new RefusedSql(start, 'USE of a second database: the file may use only one');
    }
    this.used = name;
    if (this.createsTables) this.ignored.add(line, `USE, ${OWN_DATABASE}`);
    else this.database = name;
  }

  private whyIrrelevant(statement: TokenizedStatement): string | undefined {
    const start = startOf(statement);
    const irrelevant = IRRELEVANT.find(([pattern]) => pattern.test(start))?.[1];
    if (irrelevant !== undefined) return irrelevant;
    if (SERVER_INFO.test(start)) return 'a query about the server';
    if (this.spelling(withoutExplain(statement)) === this.queryText) return 'the same query again';
    if (!this.createsTables) return undefined;
    const database = databaseIn('create', start) ?? databaseIn('drop', start);
    if (database !== undefined && this.createdDatabases.has(database)) {
      return `CREATE DATABASE and DROP DATABASE, ${OWN_DATABASE}`;
    }
    if (this.followsQuery(statement) && start.startsWith('drop table ')) {
      return 'DROP TABLE after the query';
    }
    const view = VIEW.exec(start)?.[1];
    if (view === undefined) return undefined;
    if (!this.queryNames.has(view)) return 'a view that the query does not read';
    const remedy = 'write its definition into the query, as a CTE';
    throw new RefusedSql(
      statement.tokens[0]?.start ?? 0,
      `the setup cannot create a view: ${remedy}`,
    );
  }

  /** Keeps the assignments that the session follows, and those that the guards must refuse. */
  private editedSet(statement: TokenizedStatement): string {
    const { sql, tokens } = statement;
    const assignments = assignmentsOf(tokens);
    const [first] = assignments;
    if (first === undefined || ADMINISTRATION.includes(first.name)) return sql;
    const kept = assignments.flatMap((assignment) => this.editedAssignment(assignment, statement));
    if (kept.length === 0) return blanked(sql);
    const edited = `SET ${kept.join(', ')}`;
    return edited + '\n'.repeat(Math.max(0, lineFeedsIn(sql) - lineFeedsIn(edited)));
  }

  /** A restored setting gets its value in writing, so that the guards can read it. */
  private editedAssignment(assignment: SetAssignment, statement: TokenizedStatement): string[] {
    const { scope, name, value } = assignment;
    const reads = value.length === 1 ? (value[0]?.text ?? '') : '';
    const setting = /^@@(?:session\.)?(\w+)$/.exec(reads)?.[1];
    if (SAVED.test(name) && setting !== undefined && !this.queryNames.has(name)) {
      this.saved.set(name, this.settings.get(setting) ?? 'DEFAULT');
      return [];
    }
    const restored = scope === 'session' ? this.saved.get(reads) : undefined;
    const what = whyNotSet(assignment, this.followsQuery(statement));
    if (what !== undefined) {
      if (restored === undefined) this.ignored.add(statement.line, what);
      return [];
    }
    if (scope === 'session') this.settings.set(name, restored ?? this.source(value));
    return [restored === undefined ? this.source(assignment.tokens) : `${name} = ${restored}`];
  }

  private followsQuery({ tokens }: TokenizedStatement): boolean {
    return (tokens[0]?.start ?? 0) > (this.query?.tokens[0]?.start ?? Infinity);
  }

  private source(tokens: readonly Token[]): string {
    return this.text.slice(tokens[0]?.start, tokens.at(-1)?.end);
  }

  /** The same for two statements that differ only in whitespace and the case of their words. */
  private spelling(tokens: readonly Token[]): string {
    const isExact = ({ kind }: Token): boolean => kind === 'literal' || kind === 'quoted';
    return tokens
      .map((token) => (isExact(token) ? this.text.slice(token.start, token.end) : token.text))
      .join(' ');
  }
}

/** Undefined if the assignment stays. */
function whyNotSet(assignment: SetAssignment, followsQuery: boolean): string | undefined {
  const { scope, name } = assignment;
  if (scope === 'global') return name === 'gtid_purged' ? 'SET of gtid_purged' : undefined;
  if (followsQuery) return 'SET after the query';
  if (isConfined(assignment)) return undefined;
  if (CONNECTION_CHARSET.test(name)) return 'SET of the character set, which is always utf8mb4';
  if (SET_BY_SWEEP.includes(name)) return `SET of ${name}, which the sweep sets itself`;
  return `SET of ${name}, which is not among the variables that a sweep follows`;
}

/** The first tokens of a statement, separated by spaces. A quoted name counts as one word. */
function startOf({ tokens }: TokenizedStatement): string {
  const words = tokens.slice(0, 30).map(({ text }) => text.replaceAll(/\s/g, '_'));
  return words.join(' ');
}

function databaseIn(verb: 'create' | 'drop', start: string): string | undefined {
  const [, found, name] =
    /^(\w+) (?:database|schema) (?:if (?:not )?exists )?(\S+)/.exec(start) ?? [];
  return found === verb ? name : undefined;
}

function withoutExplain(statement: TokenizedStatement): readonly Token[] {
  const { tokens } = statement;
  const [prefix] = (tokens[0]?.kind === 'word' && EXPLAIN.exec(startOf(statement))) || [];
  const words = prefix?.split(' ') ?? [];
  return words.length > 0 && tokens[0]?.text === words[0] ? tokens.slice(words.length) : tokens;
}
