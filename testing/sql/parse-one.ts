import type { Statement } from '../../cluster/tidb/sql/ast/ast.ts';
import { parse } from '../../cluster/tidb/sql/parser/parser.ts';

/** Parses SQL that must contain exactly one statement. */
export function parseOne(text: string): Statement {
  const [statement, ...more] = parse(text).statements;
  if (statement === undefined || more.length > 0) throw new Error(`not one statement: ${text}`);
  return statement;
}
