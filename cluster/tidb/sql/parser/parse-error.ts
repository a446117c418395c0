import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';

/** Maximum length of the SQL that an error quotes (TiDB's limit). */
const NEAR_LIMIT = 2048;

/**
 * A syntax error: error 1064, SQLSTATE 42000, with TiDB's message. Line and column point just past
 * the offending token.
 */
export class ParseError extends SqlError {
  /** From 1. */
  readonly line: number;
  /** As TiDB counts; see `positionOf`. */
  readonly column: number;

  /**
   * @param text the whole SQL text
   * @param start offset of the offending token, or the text's length at the end of input
   * @param stop offset after that token
   */
  constructor(text: string, start: number, stop: number) {
    const { line, column } = positionOf(text, stop);
    super(ER.PARSE_ERROR, messageOf(text.slice(start), line, column));
    this.line = line;
    this.column = column;
  }
}

/**
 * Line and column as TiDB counts them. Its columns start at 0 on the first line and at 1 on later
 * lines; we copy that so that the messages match.
 */
export function positionOf(text: string, offset: number): { line: number; column: number } {
  let line = 1;
  let column = 0;
  for (let at = 0; at < offset; at++) {
    if (text.charCodeAt(at) === 10) {
      line++;
      column = 0;
    }
    column++;
  }
  return { line, column };
}

function messageOf(rest: string, line: number, column: number): string {
  const cut = rest.length > NEAR_LIMIT;
  const near = cut ? rest.slice(0, NEAR_LIMIT) : rest;
  const length = cut ? `(total length ${rest.length})` : '';
  return (
    'You have an error in your SQL syntax; check the manual that corresponds to your TiDB ' +
    `version for the right syntax to use line ${line} column ${column} near "${near}" ${length}`
  );
}
