/**
 * The SQL front end parses a statement into a syntax tree.
 *
 *     text ──▶ tokenizer ──▶ parser ──▶ tree ──▶ (catalog, planner, executor)
 *       │                      ▲
 *       └──▶ statement cache ──┘
 *
 * The dialect is TiDB's MySQL: `"x"` is a string, `||` is OR, `--` starts a comment only before
 * whitespace, a word after a dot is a name, `count(` is an aggregate while `count` may be a column,
 * and version comments (those that start with `!` or `T!`) are executed. The parser is hand-written
 * because existing ones either get precedence wrong or lack TiDB's statements.
 *
 * - `tokenizer.ts` is hand-written because those rules depend on context. `literal-scanner.ts`
 *   reads literals exactly: all 64 bits of a BIGINT, and decimals without rounding.
 * - `precedence.ts` holds the only operator table. The expression parser uses it for precedence
 *   climbing, and the tests' printer (`testing/sql/restore.ts`) uses it too.
 * - `token-reader.ts` consumes tokens from left to right. `parser-*.ts` is the grammar, one family
 *   of statements per file, chained by inheritance: expression, query, ddl, session. `parser.ts` is
 *   the entry point.
 * - `parse-error.ts` formats error 1064 as TiDB does, including its column numbering.
 * - `statement-cache.ts` skips parsing for SQL that differs from earlier SQL only in its literals,
 *   as nearly all statements of a load generator do.
 *
 * Not simulated: stored programs, selecting or altering partitions, MATCH AGAINST, and a LIMIT on a
 * parenthesized query that has its own LIMIT. Each fails with error 1235, which names the clause.
 */
export type * from './ast/ast.ts';
export { type CachedText, StatementCache } from './statement-cache.ts';
