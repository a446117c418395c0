import { UsageError } from '../../../runner/settings/usage-error.ts';
import { assertReadOnly, isQuery } from './read-only.ts';
import { assertNamesNone, assertSetupStatement } from './setup-statement.ts';
import {
  hasKeywords,
  isSymbol,
  Refusal,
  type Token,
  tokensOf,
  withPlainWhitespace,
} from './tokens.ts';

export interface Statement {
  /** Exactly the text from its first token to its last. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** Where it starts: `report.sql:3`. */
  readonly place: string;
}

/** Advice for a statement that users often save together with their query. */
const ADVICE: readonly (readonly [keyword: string, advice: string])[] = [
  ['explain', 'remove EXPLAIN: the sweep runs the statement itself'],
  ['use', 'remove USE, and name the database at the end of --target'],
];

const ONE_QUERY = 'on your own tables, the file must contain one SELECT and nothing else';

/**
 * The input of `wavetank quota`: one read-only query. If the file creates tables, it may also have
 * setup statements before the query. No statement reaches a server except through this class.
 */
export class QueryFile {
  readonly setup: readonly Statement[];
  readonly query: Statement;
  private readonly text: string;

  /** Throws a `UsageError` that names the line of anything that the guards refuse. */
  constructor(
    readonly name: string,
    text: string,
  ) {
    this.text = withPlainWhitespace(text);
    const statements = this.guarded(() => this.split());
    const query = statements.at(-1);
    if (query === undefined) throw new UsageError(`${name}: no statement: expected one SELECT`);
    this.query = query;
    this.setup = statements.slice(0, -1);
    this.assertShape(statements);
    this.guarded(() => {
      for (const { tokens } of this.setup) assertSetupStatement(tokens);
      assertReadOnly(query.tokens);
    });
  }

  /** Throws a `UsageError` if any statement names one of these databases. */
  assertAvoids(databases: readonly string[]): void {
    this.guarded(() => {
      for (const { tokens } of [...this.setup, this.query]) assertNamesNone(tokens, databases);
    });
  }

  /** Throws a `UsageError` if a server in this mode would see other tokens than the guards. */
  assertReadableIn(sqlMode: string): void {
    if (!/NO_BACKSLASH_ESCAPES/i.test(sqlMode)) return;
    const escaped = [...this.setup, this.query]
      .flatMap(({ tokens }) => tokens)
      .find(({ text }) => /\\['"]/.test(text) || /\\$/.test(text));
    if (escaped === undefined) return;
    throw new UsageError(
      `${this.name}:${this.lineOf(escaped.start)}: the server has the sql_mode ` +
        "NO_BACKSLASH_ESCAPES, in which this string ends elsewhere: write '' instead of \\'",
    );
  }

  private assertShape(statements: readonly Statement[]): void {
    const createsTables = this.setup.some(({ tokens }) => hasKeywords(tokens, 0, 'create table'));
    for (const statement of statements) {
      const { tokens, place } = statement;
      const [, advice] = ADVICE.find(([keyword]) => hasKeywords(tokens, 0, keyword)) ?? [];
      if (advice !== undefined) throw new UsageError(`${place}: ${advice}`);
      if (statement === this.query ? isQuery(tokens) : createsTables) continue;
      const problem = isQuery(tokens) ? 'another statement follows this query' : 'not a query';
      const rule = createsTables ? 'the file must end with one SELECT' : ONE_QUERY;
      throw new UsageError(`${place}: ${problem}: ${rule}`);
    }
  }

  private split(): Statement[] {
    const groups: Token[][] = [[]];
    for (const token of tokensOf(this.text)) {
      if (isSymbol(token, ';')) groups.push([]);
      else groups.at(-1)?.push(token);
    }
    let line = 1;
    let counted = 0;
    return groups.flatMap((tokens) => {
      const [first] = tokens;
      if (first === undefined) return [];
      line += lineFeedsIn(this.text.slice(counted, first.start));
      counted = first.start;
      const sql = this.text.slice(first.start, tokens.at(-1)?.end);
      return { sql, tokens, place: `${this.name}:${line}` };
    });
  }

  private guarded<T>(judge: () => T): T {
    try {
      return judge();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      throw new UsageError(`${this.name}:${this.lineOf(error.offset)}: ${error.message}`);
    }
  }

  private lineOf(offset: number): number {
    return 1 + lineFeedsIn(this.text.slice(0, offset));
  }
}

function lineFeedsIn(text: string): number {
  return text.split('\n').length - 1;
}
