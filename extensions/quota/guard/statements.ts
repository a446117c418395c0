/**
 * This folder keeps `wavetank quota` from changing a user's data. A query must only read
 * (`read-only.ts`), a setup statement must stay within Wavetank's own database
 * (`setup-statement.ts`), and a SET must affect only the session (`assignments.ts`).
 */

import { lineFeedsIn } from '../../../base/sql-text/lexer.ts';
import { isSymbol, type Token } from '../../../base/sql-text/tokens.ts';
import { acceptedTokensOf } from './tokens.ts';

export interface TokenizedStatement {
  /** Exactly the text from its first token to its last. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** Where it starts, from 1. */
  readonly line: number;
}

/** Splits a text at its semicolons. Throws a `Refusal`. */
export function acceptedStatementsOf(text: string): TokenizedStatement[] {
  const groups: Token[][] = [[]];
  for (const token of acceptedTokensOf(text)) {
    if (isSymbol(token, ';')) groups.push([]);
    else groups.at(-1)?.push(token);
  }
  let line = 1;
  let counted = 0;
  return groups.flatMap((tokens) => {
    const [first] = tokens;
    if (first === undefined) return [];
    line += lineFeedsIn(text.slice(counted, first.start));
    counted = first.start;
    return { sql: text.slice(first.start, tokens.at(-1)?.end), tokens, line };
  });
}
