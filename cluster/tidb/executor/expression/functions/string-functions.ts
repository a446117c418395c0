import { ER } from '../../../../../base/error-codes.ts';
import { weightsOf } from '../../../../shared/collations/sort-key.ts';
import { MAX_UNSIGNED } from '../../../../shared/datum.ts';
import { notSimulated, SqlError } from '../../../../shared/errors.ts';
import { formatDecimal, rescale } from '../../../decimal.ts';
import { BIGINT, BYTES, TEXT } from '../../../schema/catalog-type.ts';
import type { Trim } from '../../../sql/ast/ast.ts';
import { missingFunction } from '../../../sql/not-simulated.ts';
import type { Compiled, SessionView, StatementContext } from '../../context.ts';
import { bytesNumber, decodeBytes, encodeBytes, fromHex, toHex } from '../bytes.ts';
import { type Build, type FunctionTable, isBinary, of, unary } from '../call.ts';
import { toBytes, toDecimal, toInteger, toText, warnOrThrow } from '../coerce.ts';
import { ignoresCase, searchCollation } from '../collation.ts';
import { compareStrings } from '../compare.ts';
import { withNumbers } from '../expression-case.ts';
import { computed, constant, ofOne, ofTwo } from '../expression-constant.ts';
import { compileRegexp, type Regexp } from '../regexp.ts';
import type { Value } from '../value.ts';
import { base64, fromBase64 } from './base64.ts';

const BLANK = constant(TEXT, () => ' ');
const firstByte = of(['bytes'], BIGINT, (a) => (a === '' ? 0 : a.charCodeAt(0)));
const firstCharacter = of(['text'], BIGINT, ordinal);
const octalBits = of(['whole'], TEXT, (a) => a.toString(8));
const convertText = of(['text', 'count', 'count'], TEXT, convert);
const convertBits = of(['whole', 'count', 'count'], TEXT, (bits, from, to) => {
  const digits = convert(String(bits), 10, from);
  return digits === null ? null : convert(digits, from, to);
});

/** String functions. Positions and lengths count characters. */
export const STRING_FUNCTIONS: FunctionTable = {
  ASCII: [1, 1, firstByte],
  BIN: [1, 1, of(['whole'], TEXT, (a) => BigInt.asUintN(64, BigInt(a)).toString(2))],
  BIT_LENGTH: [1, 1, of(['bytes'], BIGINT, (a) => a.length * 8)],
  CHAR_LENGTH: [1, 1, of(['text'], BIGINT, (a) => [...a].length)],
  CHARACTER_LENGTH: [1, 1, of(['text'], BIGINT, (a) => [...a].length)],
  CONCAT: [1, 255, of(['text'], TEXT, (...strings: string[]) => strings.join(''))],
  CONV: [3, 3, forBits(convertBits, convertText)],
  ELT: [2, 255, elt],
  FIND_IN_SET: [2, 2, collated('find_in_set', findInSet)],
  FORMAT: [2, 3, grouped],
  FROM_BASE64: [1, 1, of(['text'], BYTES, (a) => fromBase64(a) ?? null)],
  HEX: unary(hex),
  INSERT: [4, 4, of(['text', 'count', 'count', 'text'], TEXT, insert)],
  INSTR: [2, 2, collated('instr', instr)],
  LCASE: [1, 1, inCase((a) => a.toLowerCase())],
  LEFT: [2, 2, of(['text', 'count'], TEXT, (a, n) => substring(a, 1, n))],
  LENGTH: [1, 1, of(['bytes'], BIGINT, (a) => a.length)],
  LOCATE: [2, 3, collated('locate', locate)],
  LOWER: [1, 1, inCase((a) => a.toLowerCase())],
  LPAD: [3, 3, (args) => padString(args, true)],
  LTRIM: [1, 1, of(['text'], TEXT, (a) => trimString(a, ' ', 'LEADING'))],
  OCT: [1, 1, forBits(octalBits, of(['text'], TEXT, octal))],
  OCTET_LENGTH: [1, 1, of(['bytes'], BIGINT, (a) => a.length)],
  ORD: unary((arg) => (arg.type.bytes === true ? firstByte : firstCharacter)([arg])),
  QUOTE: unary(quote),
  REGEXP_LIKE: [2, 3, regexpLike],
  REPEAT: [2, 2, ([text, count]) => repeated('repeat', text as Compiled, count as Compiled)],
  REPLACE: [3, 3, of(['text', 'text', 'text'], TEXT, replace)],
  REVERSE: [1, 1, of(['text'], TEXT, (a) => [...a].reverse().join(''))],
  RIGHT: [2, 2, of(['text', 'count'], TEXT, (a, n) => (n > 0 ? [...a].slice(-n).join('') : ''))],
  RPAD: [3, 3, (args) => padString(args, false)],
  RTRIM: [1, 1, of(['text'], TEXT, (a) => trimString(a, ' ', 'TRAILING'))],
  SPACE: unary((count) => repeated('space', BLANK, count)),
  STRCMP: [2, 2, collated('strcmp', compareStrings)],
  SUBSTRING: [2, 3, of(['text', 'count', 'count'], TEXT, substring)],
  SUBSTRING_INDEX: [3, 3, of(['text', 'text', 'count'], TEXT, substringIndex)],
  TO_BASE64: [1, 1, of(['bytes'], TEXT, base64)],
  UCASE: [1, 1, inCase((a) => a.toUpperCase())],
  UNHEX: [1, 1, of(['text'], BYTES, unhex)],
  UPPER: [1, 1, inCase((a) => a.toUpperCase())],
};

/** Changes case, except in binary strings and for characters that would grow, such as ß. */
function inCase(change: (character: string) => string): Build {
  const changed = of(['text'], TEXT, (text) => {
    const whole = change(text);
    if (whole.length === text.length) return whole;
    return [...text]
      .map((each) => (change(each).length > each.length ? each : change(each)))
      .join('');
  });
  const unchanged = of(['bytes'], BYTES, (bytes) => bytes);
  return (args) => {
    const [arg] = args as [Compiled];
    if (arg.type.name === 'BIT') return unchanged(args);
    return arg.type.bytes === true ? arg : changed(args);
  };
}

function replace(text: string, from: string, to: string): string {
  return from === '' ? text : text.split(from).join(to);
}

/** REPEAT and SPACE. */
function repeated(name: string, text: Compiled, count: Compiled): Compiled {
  return ofTwo(text.type.bytes === true ? BYTES : TEXT, text, count, (value, times, ctx) => {
    const wanted = Math.max(0, Number(toInteger(times, count.type, ctx)));
    const part = text.type.bytes === true ? toBytes(value, text.type) : toText(value, text.type);
    const bytes = toBytes(value, text.type).length * wanted;
    if (name === 'repeat' && bytes > MAX_STRING_BYTES) return tooLong(bytes, name, ctx);
    return isAllowedSize(bytes, name, ctx) ? part.repeat(wanted) : null;
  });
}

/** A collation-aware function of two strings and an optional number. */
function collated(
  name: string,
  operation: (a: string, b: string, collation: string, count?: number) => number,
): Build {
  return (args) => {
    const [a, b] = args as [Compiled, Compiled];
    const collation = searchCollation(a, b, name);
    const call = (x: string, y: string, count?: number): number =>
      operation(x, y, collation, count);
    return of(['text', 'text', 'count'], BIGINT, call)(args);
  };
}

/** Position of a substring, searching from `start`; both count from 1. */
function locate(wanted: string, text: string, collation: string, start = 1): number {
  const characters = [...text];
  if (start < 1 || start > characters.length + 1) return 0;
  const weights = weightsOf(characters.slice(start - 1).join(''), collation);
  let left = weights.join('').indexOf(weightsOf(wanted, collation).join(''));
  if (left < 0) return 0;
  let at = start;
  for (const weight of weights) {
    if (left <= 0) break;
    left -= weight.length;
    at++;
  }
  return at;
}

/** INSTR ignores only case, even if the collation also ignores accents. */
function instr(text: string, wanted: string, collation: string): number {
  if (!ignoresCase(collation)) return locate(wanted, text, 'utf8mb4_bin');
  return locate(wanted.toLowerCase(), text.toLowerCase(), 'utf8mb4_bin');
}

function insert(text: string, position: number, length: number, added: string): string {
  const characters = [...text];
  if (position < 1 || position > characters.length) return text;
  const end = length < 0 ? characters.length : position - 1 + length;
  return characters.slice(0, position - 1).join('') + added + characters.slice(end).join('');
}

function findInSet(wanted: string, list: string, collation: string): number {
  if (list === '') return 0;
  return list.split(',').findIndex((each) => compareStrings(each, wanted, collation) === 0) + 1;
}

function substringIndex(text: string, separator: string, count: number): string {
  if (separator === '' || count === 0) return '';
  const parts = text.split(separator);
  return (count > 0 ? parts.slice(0, count) : parts.slice(count)).join(separator);
}

/** Chooses by the first argument, for functions that read a BIT as a number and not as bytes. */
function forBits(ofBits: ReturnType<typeof of>, ofText: ReturnType<typeof of>): Build {
  return (args) => (args[0]?.type.name === 'BIT' ? ofBits : ofText)(args);
}

/** OCT of a string's integer prefix, clamped to 64 bits. */
function octal(text: string): string {
  const whole = BigInt(/^\s*-?\d+/.exec(text)?.[0] ?? 0);
  const size = whole < 0n ? -whole : whole;
  return BigInt.asUintN(64, size > MAX_UNSIGNED ? MAX_UNSIGNED : whole).toString(8);
}

/** The bytes of the first character as one number. */
function ordinal([first = '']: string): number {
  return Number(bytesNumber(encodeBytes(first)));
}

function unhex(digits: string): string | null {
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  return /^[\da-f]*$/i.test(even) ? fromHex(even) : null;
}

/** CONV: converts between bases. A negative base means signed numbers. */
function convert(text: string, from: number, to: number): string | null {
  const [source, target] = [Math.abs(from), Math.abs(to)];
  if (source < 2 || source > 36 || target < 2 || target > 36) return null;
  const trimmed = text.trim();
  const negative = trimmed.startsWith('-');
  let value = 0n;
  for (const character of trimmed.replace(/^[-+]/, '')) {
    const digit = /[\da-z]/i.test(character) ? Number.parseInt(character, 36) : 36;
    if (digit >= source) break;
    value = value * BigInt(source) + BigInt(digit);
  }
  const kept = value > MAX_UNSIGNED ? MAX_UNSIGNED : value;
  const bits = BigInt.asUintN(64, negative ? -kept : kept);
  const shown = to < 0 ? BigInt.asIntN(64, bits) : bits;
  return shown.toString(target).toUpperCase();
}

function elt(args: readonly Compiled[]): Compiled {
  const [number, ...strings] = args as [Compiled, ...Compiled[]];
  const types = strings.map((text) => text.type);
  const binary = types.some(isBinary);
  const read = binary ? toBytes : toText;
  return computed(binary ? BYTES : withNumbers(TEXT, types), args, (ctx, chunk, row) => {
    const at = number.evaluate(ctx, chunk, row);
    const chosen = at === null ? undefined : strings[Number(toInteger(at, number.type, ctx)) - 1];
    const value = chosen?.evaluate(ctx, chunk, row) ?? null;
    return chosen === undefined || value === null ? null : read(value, chosen.type);
  });
}

const ESCAPED: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  "'": "\\'",
  '\0': '\\0',
  '\x1a': '\\Z',
};

/** QUOTE. NULL gives the string 'NULL'. */
function quote(arg: Compiled): Compiled {
  return computed(TEXT, [arg], (ctx, chunk, row) => {
    const value = arg.evaluate(ctx, chunk, row);
    if (value === null) return 'NULL';
    return `'${[...toText(value, arg.type)].map((each) => ESCAPED[each] ?? each).join('')}'`;
  });
}

/** FORMAT: rounds and adds thousands separators. TiDB ignores the locale. */
function grouped(args: readonly Compiled[]): Compiled {
  const [number, digits] = args as [Compiled, Compiled];
  return computed(TEXT, args, (ctx, chunk, row) => {
    const value = number.evaluate(ctx, chunk, row);
    const places = digits.evaluate(ctx, chunk, row);
    if (value === null || places === null) return null;
    const scale = Math.max(0, Math.min(30, Number(toInteger(places, digits.type, ctx))));
    const text = formatDecimal(rescale(toDecimal(value, number.type, ctx), scale));
    const [whole = '', fraction] = text.split('.');
    const commas = whole.replace(/\B(?=(\d{3})+$)/g, ',');
    return fraction === undefined ? commas : `${commas}.${fraction}`;
  });
}

/** Decodes a binary string as UTF-8; NULL, with a warning, if it is invalid. */
export function decoded(operand: Compiled): Compiled {
  return ofOne(TEXT, operand, (bytes, ctx) => {
    const text = decodeBytes(bytes as string);
    if (text !== undefined) return text;
    const shown = (bytes as string).replace(/[^ -~]/g, (byte) => `\\x${toHex(byte)}`);
    ctx.warn(ER.CANNOT_CONVERT_STRING, `Cannot convert string '${shown}' from binary to utf8mb4`);
    return null;
  });
}

/** SUBSTRING(text, from[, count]): positions from 1, negative ones from the end. */
function substring(text: string, position: number, length = Number.POSITIVE_INFINITY): string {
  const characters = [...text];
  const begin = position > 0 ? position - 1 : characters.length + position;
  if (position === 0 || begin < 0 || length <= 0) return '';
  return characters.slice(begin, begin + length).join('');
}

function padString(args: readonly Compiled[], left: boolean): Compiled {
  const [text, length, filler] = args as [Compiled, Compiled, Compiled];
  const name = left ? 'lpad' : 'rpad';
  const isBinary = text.type.bytes === true || filler.type.bytes === true;
  return computed(isBinary ? BYTES : TEXT, args, (ctx, chunk, row) => {
    const values = [text, length, filler].map((arg) => arg.evaluate(ctx, chunk, row));
    const [value, wanted, fill] = values as [Value, Value, Value];
    if (value === null || wanted === null || fill === null) return null;
    const characters = [...(isBinary ? toBytes : toText)(value, text.type)];
    const size = Number(toInteger(wanted, length.type, ctx));
    if (size < 0 || !isAllowedSize(4 * size, name, ctx)) return null;
    if (characters.length >= size) return characters.slice(0, size).join('');
    const padding = [...(isBinary ? toBytes : toText)(fill, filler.type)];
    if (padding.length === 0) return null;
    const missing = size - characters.length;
    const added = Array.from({ length: missing }, (_, i) => padding[i % padding.length]).join('');
    return left ? added + characters.join('') : characters.join('') + added;
  });
}

/** TRIM of spaces or another string, at one or both ends. */
export function trimString(text: string, removed: string, direction: Trim['direction']): string {
  if (removed === '') return text;
  let rest = text;
  while (direction !== 'TRAILING' && rest.startsWith(removed)) rest = rest.slice(removed.length);
  while (direction !== 'LEADING' && rest.endsWith(removed)) rest = rest.slice(0, -removed.length);
  return rest;
}

/** HEX of a number's value, or of a string's UTF-8 bytes. */
function hex(arg: Compiled): Compiled {
  return ofOne(TEXT, arg, (value, ctx) => {
    if (!/^(?:int|decimal|real)$/.test(arg.type.kind)) return toHex(toBytes(value, arg.type));
    const bits = BigInt.asUintN(64, BigInt(toInteger(value, arg.type, ctx)));
    return bits.toString(16).toUpperCase();
  });
}

/** `operand REGEXP pattern`. */
export function regexpTest(name: string, operand: Compiled, pattern: Compiled, flags?: Compiled) {
  const loose = ignoresCase(searchCollation(operand, pattern, name)) ? 'i' : '';
  let last: { readonly source: string; readonly own: string; readonly regexp: Regexp } | undefined;
  return computed(BIGINT, [operand, pattern], (ctx, chunk, row) => {
    const value = operand.evaluate(ctx, chunk, row);
    const wanted = pattern.evaluate(ctx, chunk, row);
    if (value === null || wanted === null) return null;
    const given = flags?.evaluate(ctx, chunk, row);
    if (given === null) return null;
    const own = given === undefined ? loose : flagsOf(String(given), loose);
    const source = toText(wanted, pattern.type);
    if (last?.source !== source || last.own !== own) {
      last = { source, own, regexp: compileRegexp(source, own) };
    }
    return last.regexp.test(toText(value, operand.type)) ? 1 : 0;
  });
}

/** REGEXP_LIKE(text, pattern[, match type]). */
function regexpLike(
  args: readonly Compiled[],
  { database, version, profile }: SessionView,
): Compiled {
  const [operand, pattern, matchType] = args as [Compiled, Compiled, Compiled | undefined];
  if (!profile.sql.regexpFunctions) throw missingFunction('REGEXP_LIKE', database, version);
  return regexpTest('regexp_like', operand, pattern, matchType);
}

/** Converts a match type to flags. If it has both `c` and `i`, the last one wins. */
function flagsOf(matchType: string, loose: string): string {
  if (!/^[cims]*$/.test(matchType)) {
    throw new SqlError(ER.REGEXP_ERROR, "Got error 'Invalid match type' from regexp");
  }
  const letters = matchType.replace(/[^ci]/g, '').at(-1);
  const others = ['m', 's'].filter((flag) => matchType.includes(flag));
  return `${others.join('')}${letters === undefined ? loose : letters.replace('c', '')}`;
}

/** `max_allowed_packet` in bytes. */
const MAX_PACKET = 67_108_864;
/** Maximum result size of SPACE and LPAD, bytes. Here it limits all other functions too. */
export const MAX_STRING_BYTES = 16_777_216;

/** Returns NULL for a result above `max_allowed_packet`; throws 1235 for a smaller long one. */
export function tooLong(bytes: number, name: string, ctx: StatementContext): null {
  if (isAllowedSize(bytes, name, ctx) || bytes > MAX_PACKET) return null;
  throw notSimulated('strings of more than 16 MiB');
}

/** Whether a result of this size is allowed. Raises 1301 above `max_allowed_packet`. */
function isAllowedSize(bytes: number, name: string, ctx: StatementContext): boolean {
  if (bytes > MAX_PACKET) {
    const limit = `max_allowed_packet (${MAX_PACKET})`;
    warnOrThrow(
      ctx,
      ER.WARN_ALLOWED_PACKET_OVERFLOWED,
      `Result of ${name}() was larger than ${limit} - truncated`,
    );
  }
  return bytes <= MAX_STRING_BYTES;
}
