/** CAST, CONVERT, and literals of dates and times. */

import { ER } from '../../../../base/error-codes.ts';
import { charsetName, collationOf } from '../../../shared/charsets.ts';
import type { Datum } from '../../../shared/datum.ts';
import { SqlError, unsupported } from '../../../shared/errors.ts';
import type { ProfileName } from '../../../shared/profiles.ts';
import { BYTES, Coercibility, type SqlType, TEXT, typeOf } from '../../schema/catalog-type.ts';
import { checkDigits } from '../../schema/check-column.ts';
import { checkCharset, wrongCharset } from '../../schema/resolve-collation.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import type { Compiled, Evaluate, SessionView } from '../context.ts';
import { cast, dateInError } from './coerce.ts';
import { derivationOf, literalIn, withDerivation } from './collation.ts';
import { ofOne } from './expression-constant.ts';
import { decoded, MAX_STRING_BYTES, tooLong } from './functions/string-functions.ts';
import { textOf } from './stored-datum.ts';

type Cast = Extract<Expression, { kind: 'cast' }>;

/**
 * CAST(operand AS type), or a literal such as DATE '2026-11-21'. A string result has the
 * connection's collation, or that of the named character set.
 */
export function castCall(node: Cast, operand: Compiled, { settings }: SessionView): Compiled {
  const made = (node.literal === true ? temporalLiteral : castTo)(operand, castTarget(node));
  const { collation = 'utf8mb4_bin' } = node.type.charset === undefined ? settings : {};
  const derivation = { collation, coercibility: Coercibility.implicit };
  return { ...made, type: withDerivation(made.type, derivation) };
}

function castTarget({ type, operand }: Cast): SqlType {
  if (type.name === 'DECIMAL') {
    const name = operand.kind === 'literal' ? textOf(operand.value as Datum) : 'expression';
    checkDigits(name, type.length || 10, type.scale ?? 0);
  }
  if (/^(?:DATETIME|TIME)$/.test(type.name) && (type.length ?? 0) > 6) {
    const text = `Too-big precision ${type.length} specified for 'CAST'. Maximum is 6.`;
    throw new SqlError(ER.TOO_BIG_PRECISION, text);
  }
  const target = typeOf(type);
  if (target.kind !== 'string' || target.json === true || type.length !== undefined) return target;
  return target.bytes === true ? BYTES : TEXT;
}

export function castTo(operand: Compiled, type: SqlType): Compiled {
  const isHuge = type.name === 'BINARY' && type.length > MAX_STRING_BYTES;
  return ofOne(type, operand, (value, ctx) => {
    if (isHuge) return tooLong(type.length, 'cast_as_binary', ctx);
    return cast(value, operand.type, type, ctx);
  });
}

/**
 * The formats that DATE, TIME and TIMESTAMP literals accept. Source: TiDB
 * `expression/builtin_time.go`.
 */
const LITERAL_FORMS = {
  date: /^\s*(?:0*\d{1,4}(?:\D0*\d{1,2}){2}|\d{2,4}\d{4})\s*$/,
  datetime: /^\s*0*\d{1,4}(?:\D0*\d{1,2}){2}\s+(?:0*\d{0,2}(?:\D0*\d{1,2}){2})?(?:\.\d*)?\s*$/,
  time: /^\s*-?(?:(?:\d{1,2}\s+)?0*\d{0,3}(?::0*\d{1,2}){0,2}|\d{1,7})?(?:\.\d*)?\s*$/,
};

export function convertUsing(operand: Compiled, toBinary: boolean): Compiled {
  if (toBinary) return castTo(operand, BYTES);
  return operand.type.bytes === true ? decoded(operand) : castTo(operand, TEXT);
}

/** A DATE, TIME or TIMESTAMP literal. Throws 1292. */
function temporalLiteral(text: Compiled, type: SqlType): Compiled {
  const converted = castTo(text, type);
  const form = LITERAL_FORMS[type.kind as keyof typeof LITERAL_FORMS];
  const evaluate: Evaluate = (ctx, chunk, row) => {
    const given = String(text.evaluate(ctx, chunk, row));
    const isFormed = form.test(given);
    const value = isFormed ? converted.evaluate(ctx, chunk, row) : null;
    if (value !== null) return value;
    const kind = isFormed && type.kind === 'date' ? 'datetime' : type.kind;
    throw new SqlError(
      ER.TRUNCATED_WRONG_VALUE,
      `Incorrect ${kind} value: '${dateInError(given)}'`,
    );
  };
  return { ...converted, evaluate };
}

/** Gives a string literal or parameter the connection's collation. */
export function ofConnection(given: Compiled, session: SessionView): Compiled {
  const { type } = given;
  const isText = type.kind === 'string' && type.bytes !== true;
  if (!isText || session.settings.collation === undefined) return given;
  return { ...given, type: literalIn(type, session) };
}

/** `text COLLATE name`. Throws 1235, 1253, 1273. */
export function collate(text: Compiled, name: string, version: ProfileName): Compiled {
  const { type } = text;
  if (type.json === true) return collate(castTo(text, TEXT), name, version);
  const own = charsetName(derivationOf(type).collation);
  const { name: collation, charset } = collationOf(name, version);
  checkCharset(charset);
  if (charset !== own && type.kind === 'string') throw wrongCharset(collation, own);
  if (type.members !== undefined && text.column !== undefined) {
    throw unsupported('use collate clause for enum or set');
  }
  const derivation = { collation, coercibility: Coercibility.explicit };
  return { ...text, type: withDerivation(type, derivation), column: undefined };
}
