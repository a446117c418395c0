import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { PROFILES, type ProfileName } from '../../shared/profiles.ts';
import { utf8 } from '../../shared/utf8.ts';
import { DIGEST_WORDS, type DigestWords } from './digest-words.ts';
import {
  AnyLiteral,
  countsAs,
  HintComment,
  Invalid,
  literal,
  symbol,
  variable,
} from './parser/keywords.ts';
import { type SqlToken, tokenize } from './parser/tokenizer.ts';

const NUMBERS: ReadonlySet<unknown> = new Set([
  literal.int,
  literal.decimal,
  literal.real,
  literal.hex,
]);
/** Tokens after which a sign is part of the following number. */
const BEFORE_SIGN: ReadonlySet<string | undefined> = new Set([
  undefined,
  '(',
  ',',
  '+',
  '-',
  '>=',
  'is',
  '<=',
  '=',
  '<',
  '>',
  'select',
]);

/**
 * Normalizes SQL so that statements that differ only in values are equal: `select * from t where a
 * = 1` becomes ``select * from `t` where `a` = ?``. Source: TiDB `parser/digester.go`.
 */
export function normalizedSql(sql: string, profile: ProfileName): string {
  // Since v8, lists of lists are merged and a final semicolon is dropped.
  const joinsLists = PROFILES[profile].sql.digestJoinsLists;
  const parts: string[] = [];
  let inIndexHint = false;
  for (const token of tokenize(sql)) {
    const { tokenType, startOffset } = token;
    const word = token.image.toLowerCase();
    if (tokenType === Invalid) break;
    if (joinsLists && word === ';' && startOffset === sql.length - 1) break;
    const isNull = word === 'null' && sql[startOffset] !== '`';
    if (inIndexHint) inIndexHint = tokenType !== symbol.rightParenthesis;
    else if (tokenType === HintComment) continue;
    else if (word === 'index' && /^(?:force|use|ignore)$/.test(parts.at(-1) ?? '')) {
      // USE INDEX (i) is dropped entirely.
      parts.pop();
      inIndexHint = true;
    } else if (countsAs(tokenType, AnyLiteral) || tokenType.name === '?' || isNull) {
      // `_utf8mb4'text'` is one token here.
      if (sql[startOffset] === '_') parts.push('(_charset)');
      addValue(parts, token, joinsLists);
    } else if (tokenType.name === '*' && parts.at(-1) === '(') parts.push('?');
    else parts.push(textOf(sql, token, DIGEST_WORDS[profile]));
  }
  return parts.join(' ');
}

/** The digest of a statement: SHA-256 of its normalized SQL, in hexadecimal. */
export function sqlDigest(sql: string, profile: ProfileName): string {
  return sql === '' ? '' : digestOf(normalizedSql(sql, profile));
}

export function digestOf(normalized: string): string {
  return bytesToHex(sha256(Uint8Array.from(utf8(normalized))));
}

/** A value is `?`, several in a row are `...`. */
function addValue(parts: string[], { tokenType, image }: SqlToken, joinsLists: boolean): void {
  const signed = NUMBERS.has(tokenType) && (parts.at(-1) === '-' || parts.at(-1) === '+');
  if (signed && BEFORE_SIGN.has(parts.at(-2))) parts.pop();
  const isValue = (at: number): boolean => parts.at(at) === '?' || parts.at(at) === '...';
  const beginsList = joinsLists && parts.slice(-3).join('') === '),(';
  if (parts.at(-1) === ',' && isValue(-2)) parts.splice(-2, 2, '...');
  else if (beginsList && isValue(-4)) parts.splice(-4, 4, '...');
  else parts.push(tokenType === literal.int && numbersColumns(parts) ? image : '?');
}

/**
 * Whether an integer here is a position, as in ORDER BY 1, 2 or GROUP BY (1, 2), and so is kept.
 */
function numbersColumns(parts: readonly string[]): boolean {
  let last = -1;
  while (parts.at(last) === ',') last -= 2;
  // As in TiDB, skip an opening parenthesis.
  if (parts.at(last) === '(') last--;
  const clause = parts.at(last - 1);
  return parts.at(last) === 'by' && (clause === 'order' || clause === 'group');
}

/** Keywords and operators are unquoted, names are quoted. */
function textOf(sql: string, token: SqlToken, { always, beforeParenthesis }: DigestWords): string {
  const { tokenType, startOffset, stopOffset } = token;
  const raw = sql.slice(startOffset, stopOffset).toLowerCase();
  const name = token.image.toLowerCase();
  if (tokenType === variable.user) return `@${name}`;
  if (!/^[`\w$\u0080-\uffff]/.test(raw)) return raw;
  const next = sql[stopOffset];
  let before = startOffset - 1;
  while (sql[before] === ' ') before--;
  const qualified = next === '.' || sql[before] === '.';
  const isKeyword = always.has(raw) || (next === '(' && beforeParenthesis.has(raw));
  if (qualified || !isKeyword) return `\`${name}\``;
  // STRAIGHT_JOIN is only an optimizer directive, so it normalizes to JOIN.
  return name === 'straight_join' ? 'join' : name;
}
