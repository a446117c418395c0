import { quoted } from '../../../shared/quoted.ts';
import { countsAs, Identifier, literal, TypeWord, UnitWord } from './keywords.ts';
import { type SqlToken, tokenize } from './tokenizer.ts';

/**
 * An expression as TiDB prints it in a table's definition: names in backticks, other words in lower
 * case, strings with their character set, and the JSON operators as functions.
 */
export function canonicalText(expression: string): string {
  const tokens = tokenize(expression);
  let text = '';
  for (let at = 0; at < tokens.length; at++) {
    const [token, next, path] = tokens.slice(at, at + 3) as [SqlToken, SqlToken?, SqlToken?];
    const operator = next?.tokenType.name;
    let word = wordOf(token, tokens[at - 1], next, expression);
    if (path !== undefined && (operator === '->' || operator === '->>')) {
      word = `json_extract(${word}, ${stringText(path)})`;
      if (operator === '->>') word = `json_unquote(${word})`;
      at += 2;
    }
    const isCall = word === '(' && /\w$/.test(text) && !OPERATOR_WORD.test(text);
    const isJoined = text === '' || text.endsWith('(') || word === ')' || word === ',' || isCall;
    text += isJoined ? word : ` ${word}`;
  }
  return text;
}

const OPERATOR_WORD = /\b(?:and|or|xor|not|in|case|when|then|else|between|div|like)$/;

function wordOf(
  token: SqlToken,
  before: SqlToken | undefined,
  next: SqlToken | undefined,
  source: string,
): string {
  const { tokenType, image, startOffset, stopOffset } = token;
  if (tokenType === literal.string) return stringText(token);
  const written = source.slice(startOffset, stopOffset);
  const isType = before?.tokenType.name === 'AS' || countsAs(tokenType, TypeWord);
  const isKeyword = tokenType.name === 'END' || isType || countsAs(tokenType, UnitWord);
  const followsOperand =
    before !== undefined && /[\w`')]$/.test(source.slice(0, startOffset).trim());
  const isName = countsAs(tokenType, Identifier) && !(isKeyword && followsOperand);
  return isName && next?.tokenType.name !== '(' ? quoted(image) : written.toLowerCase();
}

function stringText({ payload }: SqlToken): string {
  return `_utf8mb4'${String(payload).replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}
