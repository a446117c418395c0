import { createHash } from 'node:crypto';
import { assignmentsOf } from '../../base/sql-text/assignments.ts';
import { hasKeywords, withoutHints } from '../../base/sql-text/tokens.ts';
import { UsageError } from '../../base/usage-error.ts';
import { assertReadOnly, isQuery } from './guard/read-only.ts';
import {
  assertNamesNone,
  assertSessionSet,
  assertSetupStatement,
} from './guard/setup-statement.ts';
import { acceptedStatementsOf, type TokenizedStatement } from './guard/statements.ts';
import { RefusedSql } from './guard/tokens.ts';
import { readScript } from './script/index.ts';

export interface LocatedStatement extends TokenizedStatement {
  /** Where it starts: `report.sql:3`. */
  readonly place: string;
}

const ONE_QUERY = 'on your own tables, the file may contain only SET, USE and one SELECT';
const MAX_REFUSALS = 10;

/** The header of mysqldump and mariadb-dump, and the version comments that Dumpling writes too. */
const DUMP_MARK = /^(?:-- (?:MySQL|MariaDB) dump|\/\*!40\d{3} )/m;

/**
 * The input of `wavetank quota`: one read-only query, and the SET statements before it. If the file
 * creates tables, it may also have setup statements. No statement reaches a server except through
 * this class.
 */
export class QueryFile {
  /** Everything before the query, if the file creates tables; otherwise empty. */
  readonly setup: readonly LocatedStatement[];
  /** The SET statements, which the query's session runs first. */
  readonly assignments: readonly LocatedStatement[];
  readonly query: LocatedStatement;
  /** The database of USE, for a query on the user's tables. */
  readonly database: string | undefined;
  /** The parts of the file that are not sent. */
  readonly ignored: readonly string[];
  /** Whether a dump program has written it, so that its rows are those of the user's tables. */
  readonly isDump: boolean;
  readonly sha256: string;
  private readonly statements: readonly LocatedStatement[];
  private readonly text: string;

  /** Throws a `UsageError` that names the line of anything that the guards refuse. */
  constructor(
    readonly name: string,
    text: string,
  ) {
    const { sql, database, ignored } = readScript(name, text);
    this.text = sql;
    this.sha256 = createHash('sha256').update(text).digest('hex');
    this.isDump = DUMP_MARK.test(text);
    this.database = database;
    this.ignored = ignored;
    this.statements = this.split();
    const query = this.statements.at(-1);
    if (query === undefined) throw new UsageError(`${name}: no statement: expected one SELECT`);
    this.query = query;
    const createsTables = this.statements.some((one) => startsWith(one, 'create table'));
    this.setup = createsTables ? this.statements.slice(0, -1) : [];
    this.assignments = this.statements.filter((one) => startsWith(one, 'set'));
    this.assertEach((statement) => this.assertAdmitted(statement, createsTables));
  }

  /** The `sql_mode` under which the query runs, given that of the server. */
  sqlModeOn(serverMode: string): string {
    const last = this.assignments
      .flatMap(({ tokens }) => assignmentsOf(withoutHints(tokens)))
      .findLast(({ name }) => name === 'sql_mode')?.value[0];
    return last === undefined || last.text === 'default' ? serverMode : last.text.toUpperCase();
  }

  /** Throws a `UsageError` if any statement names one of these databases. */
  assertAvoids(databases: readonly string[]): void {
    this.assertEach(({ tokens }) => assertNamesNone(tokens, databases));
  }

  /** Throws a `UsageError` if a server in this mode would see other tokens than the guards. */
  assertReadableIn(sqlMode: string): void {
    if (!/NO_BACKSLASH_ESCAPES/i.test(sqlMode)) return;
    this.assertEach(({ tokens }) => {
      const escaped = tokens.find(({ text }) => /\\['"]/.test(text) || /\\$/.test(text));
      if (escaped === undefined) return;
      throw new RefusedSql(
        escaped.start,
        'the server has the sql_mode NO_BACKSLASH_ESCAPES, in which this string ends elsewhere: ' +
          "write '' instead of \\'",
      );
    });
  }

  private assertAdmitted(statement: LocatedStatement, createsTables: boolean): void {
    const { tokens } = statement;
    const refusal = (why: string): RefusedSql => new RefusedSql(tokens[0]?.start ?? 0, why);
    const rule = createsTables ? 'the file must end with one SELECT' : ONE_QUERY;
    if (isQuery(tokens)) {
      if (statement !== this.query) throw refusal(`another statement follows this query: ${rule}`);
      assertReadOnly(tokens);
    } else if (statement !== this.query && createsTables) assertSetupStatement(tokens);
    else if (statement !== this.query && startsWith(statement, 'set')) assertSessionSet(tokens);
    else throw refusal(`${firstWord(statement)} is not a query: ${rule}`);
  }

  private split(): LocatedStatement[] {
    try {
      return acceptedStatementsOf(this.text).map((one) => ({
        ...one,
        place: `${this.name}:${one.line}`,
      }));
    } catch (error) {
      throw new UsageError(this.located(error));
    }
  }

  /** Lists the refusals of all statements, so that one edit can resolve them. */
  private assertEach(judge: (statement: LocatedStatement) => void): void {
    const refusals: string[] = [];
    for (const statement of this.statements) {
      try {
        judge(statement);
      } catch (error) {
        if (refusals.push(this.located(error)) === MAX_REFUSALS) break;
      }
    }
    if (refusals.length > 0) throw new UsageError(refusals.join('\n'));
  }

  private located(error: unknown): string {
    if (error instanceof RefusedSql) return error.locatedIn(this.name, this.text);
    throw error;
  }
}

function startsWith({ tokens }: LocatedStatement, keywords: string): boolean {
  return hasKeywords(tokens, 0, keywords);
}

function firstWord({ tokens: [first] }: LocatedStatement): string {
  return first?.kind === 'word' ? first.text.slice(0, 30).toUpperCase() : 'this';
}
