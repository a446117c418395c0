/** Function lookup by name, and the control flow, session and hash functions. */

import { md5, sha1 } from '@noble/hashes/legacy.js';
import { charsetName } from '../../../shared/charsets.ts';
import { notSimulated } from '../../../shared/errors.ts';
import { buildInfo, type Profile } from '../../../shared/profiles.ts';
import {
  BIGINT,
  BYTES,
  Coercibility,
  DATE,
  DATETIME,
  NULL_TYPE,
  type SqlType,
  TEXT,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Trim } from '../../sql/ast/ast.ts';
import { missingFunction } from '../../sql/not-simulated.ts';
import type { Compiled, Evaluate, SessionView, StatementContext } from '../context.ts';
import { type FunctionTable, isBinary, of, unary, wrongCount } from './call.ts';
import { toBytes, toDatetime, toInteger, toText, truth } from './coerce.ts';
import { derivationOf, inOneCollation, literalIn, withDerivedCollation } from './collation.ts';
import { comparer, comparison, withComparisonType } from './comparison.ts';
import { DATE_FUNCTIONS } from './dates/date-functions.ts';
import { SHORTEST_SCALE } from './dates/temporal.ts';
import { choose, chosenType, commonType, converted } from './expression-case.ts';
import { computed, constant, ofOne, varying } from './expression-constant.ts';
import { crc32, digest, sha2 } from './functions/hashes.ts';
import { LOCK_FUNCTIONS } from './functions/lock-functions.ts';
import { NUMBER_FUNCTIONS } from './functions/number-functions.ts';
import { sleepCall } from './functions/sleep.ts';
import { STRING_FUNCTIONS, trimString } from './functions/string-functions.ts';
import { JSON_FUNCTIONS } from './json/json-functions.ts';
import { isTest } from './logic.ts';
import { type Value, valueText } from './value.ts';

type Args2 = readonly [Compiled, Compiled];
type Args3 = readonly [Compiled, Compiled, Compiled];

/** USER(): the account and the client's host. */
function account({ session }: StatementContext): string {
  const { user, address } = session.peer;
  return `${user}@${address.replace(/:\d+$/, '')}`;
}

function fixedText(text: Value): Compiled {
  return constant(TEXT, () => text);
}

const FUNCTIONS: FunctionTable = {
  ...STRING_FUNCTIONS,
  ...NUMBER_FUNCTIONS,
  ...DATE_FUNCTIONS,
  ...JSON_FUNCTIONS,
  ...LOCK_FUNCTIONS,
  CRC32: [1, 1, of(['bytes'], BIGINT, crc32)],
  MD5: [1, 1, of(['bytes'], TEXT, (a) => digest(md5, a))],
  SHA: [1, 1, of(['bytes'], TEXT, (a) => digest(sha1, a))],
  SHA1: [1, 1, of(['bytes'], TEXT, (a) => digest(sha1, a))],
  SHA2: [2, 2, of(['bytes', 'count'], TEXT, sha2)],
  ANY_VALUE: unary((value) => value),
  CHARSET: unary(({ type }) => fixedText(charsetName(derivationOf(type).collation))),
  COERCIBILITY: unary(({ type }) => constant(BIGINT, () => derivationOf(type).coercibility)),
  COLLATION: unary(({ type }) => fixedText(derivationOf(type).collation)),
  COALESCE: [1, 255, (args) => coalesce(args)],
  CONCAT_WS: [2, 255, concatWithSeparator],
  CONNECTION_ID: [0, 0, () => constant(BIGINT, (ctx) => ctx.session.connectionId)],
  CURRENT_USER: [0, 0, () => constant(TEXT, () => 'root@%')],
  DATABASE: [0, 0, () => constant(TEXT, (ctx) => ctx.session.database || null)],
  FIELD: [2, 255, field],
  FOUND_ROWS: [0, 0, () => constant(BIGINT, (ctx) => ctx.session.foundRows)],
  GREATEST: [2, 255, (args) => extreme(args, 1)],
  IF: [3, 3, ifCall],
  IFNULL: [2, 2, (args, { profile }) => coalesce(args, profile)],
  ISNULL: unary((arg) => isTest(arg, 'NULL', false)),
  LAST_INSERT_ID: [0, 1, lastInsertId],
  LEAST: [2, 255, (args) => extreme(args, -1)],
  NULLIF: [2, 2, nullIf],
  ROW_COUNT: [0, 0, () => constant(BIGINT, (ctx) => ctx.session.rowCount)],
  SCHEMA: [0, 0, () => constant(TEXT, (ctx) => ctx.session.database || null)],
  SESSION_USER: [0, 0, () => constant(TEXT, account)],
  SLEEP: unary(sleepCall),
  SYSTEM_USER: [0, 0, () => constant(TEXT, account)],
  USER: [0, 0, () => constant(TEXT, account)],
  UUID: [0, 0, () => varying(TEXT, uuid)],
  VERSION: [0, 0, (_, session) => fixedText(session.systemVariable('version').value)],
  TIDB_VERSION: [0, 0, (_, session) => fixedText(buildInfo(session.profile.name))],
};

/**
 * Returns the compiler for calls of a function. Throws 1305 if it is unknown and 1235 if it is not
 * simulated; the compiler throws 1582 for a wrong argument count.
 */
export function functionNamed(name: string, session: SessionView) {
  const definition = FUNCTIONS[name];
  if (definition === undefined) throw missingFunction(name, session.database, session.version);
  const [minArgs, maxArgs, build] = definition;
  return (args: readonly Compiled[]): Compiled => {
    if (args.length < minArgs || args.length > maxArgs) throw wrongCount(name);
    const made = build(args, session);
    return { ...made, type: resultType(name, made.type, args, session) };
  };
}

export function trimCall(
  session: SessionView,
  direction: Trim['direction'],
  removed: Compiled | undefined,
  operand: Compiled,
): Compiled {
  const args = removed === undefined ? [operand] : [operand, removed];
  const trim = (a: string, b = ' '): string => trimString(a, b, direction);
  const made = of(['text', 'text'], TEXT, trim)(args);
  return { ...made, type: withDerivedCollation(made.type, [operand.type], 'trim', session) };
}

function ifCall(args: readonly Compiled[], session: SessionView): Compiled {
  const [condition, yes, no] = args as Args3;
  return choose([condition], [yes], no, session, 'if');
}

function coalesce(args: readonly Compiled[], profile?: Profile): Compiled {
  const types = args.map((arg) => arg.type);
  const type = chosenType(types, profile);
  const parts = args.map((arg) => converted(arg, type));
  return computed(type, args, (ctx, chunk, row) => {
    for (const part of parts) {
      const value = part.evaluate(ctx, chunk, row);
      if (value !== null) return value;
    }
    return null;
  });
}

function nullIf(args: readonly Compiled[], session: SessionView): Compiled {
  const [left, right] = args as Args2;
  const isEqual = comparison('=', left, right);
  return choose([isEqual], [constant(NULL_TYPE, () => null)], left, session, 'if');
}

function extreme(args: readonly Compiled[], wanted: 1 | -1): Compiled {
  const types = args.map((arg) => arg.type);
  if (types.some(({ json }) => json)) throw notSimulated('GREATEST and LEAST of JSON');
  const fixed = args.every((arg) => arg.constant);
  const type = fixed ? commonType(types) : chosenType(types);
  const isTimed = types.some(({ kind }) => kind === 'datetime');
  const isDated = isTimed || types.some(({ kind }) => kind === 'date');
  const name = wanted > 0 ? 'greatest' : 'least';
  const parts = inOneCollation(args, name).map((arg) =>
    type.kind === 'string' && isDated
      ? normalizedDate(arg, isTimed ? DATETIME : DATE)
      : converted(arg, type),
  );
  const [one = { type }] = parts;
  const compare = comparer(one.type, one.type, name);
  return computed(type, args, (ctx, chunk, row) => {
    let best: Value = null;
    for (const part of parts) {
      const value = part.evaluate(ctx, chunk, row);
      if (value === null) return null;
      const sign = compare(value, best, ctx);
      if (sign === null || sign * wanted > 0) best = value;
    }
    return best;
  });
}

/** Normalizes a string that is a valid date to the type's format; leaves others unchanged. */
function normalizedDate(arg: Compiled, type: SqlType): Compiled {
  return ofOne(TEXT, arg, (value, ctx) => {
    const text = toText(value, arg.type);
    const datetime = toDatetime(text, TEXT, ctx);
    return datetime === null ? text : valueText(datetime, { ...type, scale: SHORTEST_SCALE });
  });
}

function concatWithSeparator(args: readonly Compiled[]): Compiled {
  const [separator, ...rest] = args as readonly [Compiled, ...Compiled[]];
  const binary = args.some(({ type }) => isBinary(type));
  const read = binary ? toBytes : toText;
  return computed(binary ? BYTES : TEXT, args, (ctx, chunk, row) => {
    const between = separator.evaluate(ctx, chunk, row);
    if (between === null) return null;
    const strings: string[] = [];
    for (const part of rest) {
      const value = part.evaluate(ctx, chunk, row);
      if (value !== null) strings.push(read(value, part.type));
    }
    return strings.join(read(between, separator.type));
  });
}

function field(args: readonly Compiled[]): Compiled {
  const [needle, ...rest] = inOneCollation(withComparisonType(args), 'field') as [Compiled];
  const tests = rest.map((candidate) => comparison('=', needle, candidate));
  const evaluate: Evaluate = (ctx, chunk, row) =>
    tests.findIndex((test) => truth(test.evaluate(ctx, chunk, row), BIGINT, ctx) === true) + 1;
  return varying(BIGINT, evaluate);
}

/** LAST_INSERT_ID(x) returns x and makes it the session's last insert id. */
function lastInsertId([arg]: readonly Compiled[]): Compiled {
  if (arg === undefined) return constant(UNSIGNED_BIGINT, (ctx) => ctx.session.lastInsertId);
  return varying(BIGINT, (ctx, chunk, row) => {
    const value = arg.evaluate(ctx, chunk, row);
    if (value === null) return null;
    ctx.generatedId = toInteger(value, arg.type, ctx);
    return ctx.generatedId;
  });
}

/** 100 ns from the Gregorian calendar's first day to 1970. */
const GREGORIAN = 0x01b21dd213814000n;

/** UUID(): version 1, from the statement's time and the session's random stream. */
function uuid({ nowUs, session }: StatementContext): string {
  const ticks = GREGORIAN + BigInt(nowUs) * 10n;
  const time = ticks.toString(16).padStart(15, '0');
  const [a, b, c] = [0, 0, 0].map(() => session.random.nextU32().toString(16).padStart(8, '0'));
  const clock = (0x8000 | (Number.parseInt((a as string).slice(0, 4), 16) & 0x3fff)).toString(16);
  const node = `${b}${c}`.slice(0, 12);
  return `${time.slice(7)}-${time.slice(3, 7)}-1${time.slice(0, 3)}-${clock}-${node}`;
}

/**
 * Selects the arguments that determine a result's collation. Source: TiDB
 * `expression/collation.go`.
 */
type Parts = (args: readonly Compiled[]) => readonly (Compiled | undefined)[];

const ALL: Parts = (args) => args;
const FIRST: Parts = ([first]) => [first];
const NOT_FIRST: Parts = ([, ...others]) => others;

/** The collation-determining arguments of each string function. */
const PARTS: Readonly<Record<string, Parts>> = {
  COALESCE: ALL,
  CONCAT: ALL,
  CONCAT_WS: ALL,
  GREATEST: ALL,
  IFNULL: ALL,
  LCASE: ALL,
  LEAST: ALL,
  LOWER: ALL,
  QUOTE: ALL,
  REVERSE: ALL,
  UCASE: ALL,
  UPPER: ALL,
  LEFT: FIRST,
  LTRIM: FIRST,
  MID: FIRST,
  NULLIF: FIRST,
  REPEAT: FIRST,
  REPLACE: FIRST,
  RIGHT: FIRST,
  RTRIM: FIRST,
  SUBSTR: FIRST,
  SUBSTRING: FIRST,
  SUBSTRING_INDEX: FIRST,
  ELT: NOT_FIRST,
  IF: NOT_FIRST,
  INSERT: ([text, , , added]) => [text, added],
  LPAD: ([text, , filler]) => [text, filler],
  RPAD: ([text, , filler]) => [text, filler],
};

/** Functions that return one of their arguments. */
const CHOOSING = /^(?:ANY_VALUE|COALESCE|IF|IFNULL|NULLIF)$/;
const OF_SYSTEM = /^(?:CURRENT_USER|DATABASE|SCHEMA|SESSION_USER|SYSTEM_USER|USER|VERSION)$/;

/** The type of a function's result, with its collation. Throws 1267, 1270, 1271. */
function resultType(
  name: string,
  type: SqlType,
  args: readonly Compiled[],
  session: SessionView,
): SqlType {
  if (CHOOSING.test(name) && (type.kind !== 'string' || name === 'ANY_VALUE')) return type;
  // A number that is computed from a BIT or a predicate is a plain integer.
  if (type.name === 'BIT' || type.truth === true) return { ...BIGINT, unsigned: type.unsigned };
  if (type.kind !== 'string' || type.bytes === true) return type;
  if (OF_SYSTEM.test(name)) return { ...type, coercibility: Coercibility.system };
  // MySQL compares the text of a JSON value by code points, whatever the connection's collation.
  if (name === 'JSON_UNQUOTE' && session.profile.database === 'mysql')
    return { ...type, coercibility: Coercibility.literal };
  const parts = PARTS[name]?.(args);
  if (parts === undefined) return literalIn(type, session);
  const types = parts.flatMap((part) => part?.type ?? []);
  return withDerivedCollation(type, types, name.toLowerCase(), session);
}
