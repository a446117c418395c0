import { isSymbol, lineFeedsIn, type Token, tokensOf } from './tokens.ts';

export interface TokenizedStatement {
  /** Exactly the text from its first token to its last. */
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** Where it starts, from 1. */
  readonly line: number;
}

/** Splits a text at its semicolons. Throws a `Refusal`. */
export function statementsOf(text: string): TokenizedStatement[] {
  const groups: Token[][] = [[]];
  for (const token of tokensOf(text)) {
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
