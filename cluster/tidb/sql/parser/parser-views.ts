/** The DDL of views, in MySQL's dialect. A view is never read, so its query is not parsed. */
import type { Statement } from '../ast/ast.ts';
import type { TokenReader } from './token-reader.ts';

/** The words with which a view's definition may continue after CREATE or ALTER. */
const FIRST_WORDS = ['VIEW', 'OR', 'ALGORITHM', 'DEFINER', 'SQL'];

/** Undefined if something other than a view follows. */
export function createView(parser: TokenReader, isAlter: boolean): Statement | undefined {
  const first = parser.peek()?.image.toUpperCase() ?? '';
  if (parser.dialect !== 'mysql' || !FIRST_WORDS.includes(first)) return undefined;
  const replaces = parser.words('OR', 'REPLACE') || isAlter;
  while (!parser.acceptInMysql('VIEW')) {
    if (/^(?:TRIGGER|FUNCTION|PROCEDURE|EVENT|;)$/i.test(parser.take().image)) parser.fail();
  }
  const view = parser.tableName();
  if (parser.is('(')) parser.identifierList();
  parser.expect('AS');
  const start = parser.take().startOffset;
  while (parser.peek() !== undefined && !parser.is(';')) parser.take();
  return { kind: 'create-view', view, replaces, query: parser.textSince(start) };
}

export function dropView(parser: TokenReader): Statement | undefined {
  if (!parser.acceptInMysql('VIEW')) return undefined;
  const ifExists = parser.words('IF', 'EXISTS');
  const views = parser.list(parser.tableName);
  parser.oneOf('RESTRICT', 'CASCADE');
  return { kind: 'drop-view', ifExists, views };
}
