/** CASE, and the common type of several alternatives. */

import type { Profile } from '../../../shared/profiles.ts';
import { rescale } from '../../decimal.ts';
import {
  BIGINT,
  BYTES,
  DATETIME,
  DOUBLE,
  decimalType,
  LONGTEXT,
  NULL_TYPE,
  type SqlType,
  TEXT,
} from '../../schema/catalog-type.ts';
import type { CaseExpression, Expression } from '../../sql/ast/ast.ts';
import type { Compiled, SessionView } from '../context.ts';
import { cast, isTemporal, operandTruth, toDecimal } from './coerce.ts';
import { withDerivedCollation } from './collation.ts';
import { comparison } from './comparison.ts';
import { computed, constant, ofOne } from './expression-constant.ts';

/** The type to which all these types can be converted. Source: MySQL "Control Flow". */
export function commonType(types: readonly SqlType[]): SqlType {
  return types.reduce(pairType, NULL_TYPE);
}

function pairType(a: SqlType, b: SqlType): SqlType {
  if (a.kind === 'null') return b;
  if (b.kind === 'null') return a;
  if (a.json !== b.json) return LONGTEXT;
  if (a.bytes !== b.bytes) return BYTES;
  if (a.kind === 'string' || b.kind === 'string') {
    if (a.kind !== b.kind) return TEXT;
    // The common type of two ENUMs is a plain string.
    const { members: _, numbers: __, ...longer } = a.length >= b.length ? a : b;
    return longer;
  }
  if (a.kind === 'int' && b.kind === 'int') return integerPair(a, b);
  if (a.kind === b.kind && a.kind !== 'decimal') return a.scale >= b.scale ? a : b;
  if (isTemporal(a) && isTemporal(b)) return { ...DATETIME, scale: Math.max(a.scale, b.scale) };
  if (isTemporal(a) || isTemporal(b)) return TEXT;
  if (a.kind === 'real' || b.kind === 'real') return DOUBLE;
  const scale = Math.max(a.scale, b.scale);
  const whole = (type: SqlType): number =>
    type.kind === 'decimal' ? type.length - type.scale : 20;
  return decimalType(Math.max(whole(a), whole(b)) + scale, scale);
}

function integerPair(a: SqlType, b: SqlType): SqlType {
  if (a.unsigned !== b.unsigned) return decimalType(20, 0);
  if (a.name === 'BIT' && b.name === 'BIT') return a.length >= b.length ? a : b;
  return a.name === b.name && a.truth === b.truth ? a : { ...BIGINT, unsigned: a.unsigned };
}

/**
 * The result type of a choice between alternatives. The chosen number keeps its own scale, except
 * in IF, IFNULL and CASE since v7.2.
 */
export function chosenType(types: readonly SqlType[], profile?: Profile): SqlType {
  const type = commonType(types);
  if (profile?.sql.chosenDigitsAgree === true) return type;
  const mixed = types.some(({ kind, scale }) => kind !== 'null' && scale !== type.scale);
  return type.kind === 'decimal' && mixed ? { ...type, ownDigits: true } : type;
}

/** Casts an expression to a type, unless it already has that type. */
export function converted(compiled: Compiled, type: SqlType): Compiled {
  const from = compiled.type;
  const exact = type.ownDigits === true && (from.kind === 'decimal' || from.kind === 'int');
  if (exact) return exactly(compiled, type);
  const same = from.kind === type.kind && (from.kind !== 'decimal' || from.scale === type.scale);
  const isAlike = same && from.json === type.json && from.bytes === type.bytes;
  if (isAlike || from.kind === 'null') return compiled;
  return ofOne(type, compiled, (value, ctx) => cast(value, from, type, ctx));
}

/** Converts to a decimal with the operand type's scale, dropping a quotient's extra digits. */
function exactly(compiled: Compiled, type: SqlType): Compiled {
  const from = compiled.type;
  return ofOne(type, compiled, (value, ctx) => {
    const number = toDecimal(value, from, ctx);
    const longer = number.scale > from.scale && from.ownDigits !== true;
    return longer ? rescale(number, from.scale) : number;
  });
}

/** Lets a string result keep its ENUM index for use in numeric context. */
export function withNumbers(type: SqlType, types: readonly SqlType[]): SqlType {
  if (type.kind !== 'string' || type.members !== undefined) return type;
  const numbers = new Map<string, number>();
  for (const { members = [] } of types) {
    for (const [at, member] of members.entries()) {
      const number = numbers.get(member) ?? at + 1;
      if (number !== at + 1) return type;
      numbers.set(member, number);
    }
  }
  if (!numbers.has('')) numbers.set('', 0);
  return numbers.size === 1 ? type : { ...type, numbers };
}

export function caseWhen(
  node: CaseExpression,
  sub: (node: Expression) => Compiled,
  session: SessionView,
): Compiled {
  const operand = node.operand === undefined ? undefined : sub(node.operand);
  const conditions = node.branches.map(({ when }) => {
    const condition = sub(when);
    return operand === undefined ? condition : comparison('=', operand, condition);
  });
  const results = node.branches.map((branch) => sub(branch.result));
  const otherwise =
    node.otherwise === undefined ? constant(NULL_TYPE, () => null) : sub(node.otherwise);
  return choose(conditions, results, otherwise, session, 'case');
}

/** The result of the first condition that is true. */
export function choose(
  conditions: readonly Compiled[],
  results: readonly Compiled[],
  otherwise: Compiled,
  session: SessionView,
  operation: string,
): Compiled {
  const types = [...results, otherwise].map((result) => result.type);
  const chosen = withDerivedCollation(
    chosenType(types, session.profile),
    types,
    operation,
    session,
  );
  // For JSON, TRUE and FALSE become numbers if each row chooses between them.
  const isChoice = conditions.some((each) => !each.constant) && types[0]?.kind !== 'null';
  const type = chosen.truth === true && isChoice ? BIGINT : withNumbers(chosen, types);
  const outcomes = results.map((result) => converted(result, type));
  const last = converted(otherwise, type);
  return computed(type, [...conditions, ...results, otherwise], (ctx, chunk, row) => {
    for (let i = 0; i < conditions.length; i++) {
      const condition = conditions[i] as Compiled;
      if (operandTruth(condition.evaluate(ctx, chunk, row), condition.type, ctx) === true) {
        return (outcomes[i] as Compiled).evaluate(ctx, chunk, row);
      }
    }
    return last.evaluate(ctx, chunk, row);
  });
}
