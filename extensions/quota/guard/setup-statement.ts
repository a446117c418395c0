/**
 * Decides whether a statement may prepare the data of a query. It runs in Wavetank's own database,
 * so it is confined if it is of a kind that acts only on tables, and names no other database.
 */

import { assignmentsOf } from '../../../base/sql-text/assignments.ts';
import {
  depthsOf,
  hasKeywords,
  isName,
  isSymbol,
  type Token,
  withoutHints,
} from '../../../base/sql-text/tokens.ts';
import { OWNER_TABLE } from '../../servers/connect/test-database.ts';
import { assertConfined } from './assignments.ts';
import { assertNoSideEffects, assertReadOnly } from './read-only.ts';
import { executableComment, RefusedSql } from './tokens.ts';

const KINDS = [
  'create table',
  'create index',
  'create unique index',
  'drop table',
  'insert',
  'replace',
  'update',
  'delete',
  'analyze table',
  'split table',
  'set',
];

const ACCEPTED =
  'CREATE TABLE, CREATE INDEX, DROP TABLE, INSERT, REPLACE, UPDATE, DELETE, ANALYZE TABLE, ' +
  'SPLIT TABLE and SET';

/** Throws a `Refusal` for a statement that could act outside the tables that it names. */
export function assertSetupStatement(statement: readonly Token[]): void {
  assertNoSideEffects(statement);
  const tokens = withoutHints(statement);
  const kind = KINDS.find((keywords) => hasKeywords(tokens, 0, keywords));
  const start = tokens[0]?.start ?? 0;
  if (kind === undefined) {
    throw new RefusedSql(start, `only ${ACCEPTED} may precede the query: remove this statement`);
  }
  if (kind === 'set') for (const one of assignmentsOf(tokens)) assertConfined(one);
  const depths = depthsOf(tokens);
  for (const [at, token] of tokens.entries()) {
    const mayQualify = isSymbol(tokens[at + 1], '.');
    if (token.kind === 'executable' && (!kind.startsWith('create') || mayQualify)) {
      throw executableComment(token.start);
    }
    if (isName(token) && token.text === OWNER_TABLE) {
      throw new RefusedSql(
        token.start,
        `${OWNER_TABLE} is Wavetank's own table: choose another name`,
      );
    }
    if (hasKeywords(tokens, at, 'outfile')) {
      throw new RefusedSql(token.start, 'OUTFILE writes a file on the server: remove the clause');
    }
    // Such a copy cannot be given the comment by which Wavetank recognises its tables.
    const isOutsideColumns = depths[at] === 0 || isSymbol(tokens[at - 1], '(');
    if (kind === 'create table' && isOutsideColumns && hasKeywords(tokens, at, 'like')) {
      throw new RefusedSql(token.start, 'CREATE TABLE … LIKE is not accepted: list the columns');
    }
  }
}

/** Throws a `Refusal` unless a SET only reads, and assigns only variables of the session. */
export function assertSessionSet(statement: readonly Token[]): void {
  assertNoSideEffects(statement);
  for (const assignment of assignmentsOf(withoutHints(statement))) {
    assertConfined(assignment);
    // The name of a user variable may be a second token, in quotes.
    const at = assignment.tokens.findIndex(
      (token) => isSymbol(token, '=') || isSymbol(token, ':='),
    );
    assertReadOnly(assignment.tokens.slice(at + 1));
  }
}

/** Throws a `Refusal` if one of these databases qualifies a name in the statement. */
export function assertNamesNone(statement: readonly Token[], databases: readonly string[]): void {
  const forbidden = new Set(databases.map(folded));
  const tokens = withoutHints(statement);
  for (const [at, token] of tokens.entries()) {
    // ANALYZE TABLE and others also accept a name in single quotes.
    const name = token.kind === 'literal' ? token.text.slice(1, -1) : token.text;
    if (!isSymbol(tokens[at + 1], '.')) continue;
    if (!forbidden.has(folded(name)) && !name.includes('\\')) continue;
    throw new RefusedSql(
      token.start,
      `a file with setup statements may use only its own tables, but ${name} is another ` +
        'database on the server: remove the qualifier, or rename the alias',
    );
  }
}

/** Coarser than any comparison of names on a server: without case, accents and quotes. */
function folded(name: string): string {
  return name
    .normalize('NFKD')
    .replaceAll(/[\p{M}`"']/gu, '')
    .toUpperCase()
    .toLowerCase();
}
