/**
 * Compiles the syntax tree of an expression into closures, once for each plan. The closures are
 * then evaluated on the rows of chunks, and each has a static SQL type. A literal is looked up at
 * run time by its position in the statement, so one compiled expression serves all statements that
 * differ only in their literals.
 */

import { ER } from '../../../../base/error-codes.ts';
import { type Decimal, MAX_SIGNED } from '../../../shared/datum.ts';
import { notSimulated, SqlError } from '../../../shared/errors.ts';
import { formatDecimal } from '../../decimal.ts';
import {
  BIGINT,
  BYTES,
  DIGITS,
  DOUBLE,
  decimalType,
  LITERAL_TEXT,
  NULL_TYPE,
  type SqlType,
  TRUTH,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import { checkCharset } from '../../schema/resolve-collation.ts';
import type {
  Binary,
  ColumnReference,
  Expression,
  FunctionCall,
  InList,
  Literal,
  ParameterMarker,
  QueryExpression,
  Unary,
} from '../../sql/ast/ast.ts';
import type { Compiled, SessionView } from '../context.ts';
import { fromHex } from './bytes.ts';
import { literalIn } from './collation.ts';
import { between, comparison, jsonAsText } from './comparison.ts';
import { addInterval, unitCall } from './dates/interval.ts';
import { arithmetic, bitwise, complement, negate } from './expression-arithmetic.ts';
import { caseWhen } from './expression-case.ts';
import { castCall, castTo, collate, convertUsing, ofConnection } from './expression-cast.ts';
import { constant, varying } from './expression-constant.ts';
import { functionNamed, trimCall } from './expression-function.ts';
import { regexpTest } from './functions/string-functions.ts';
import { inList, inSortedList } from './in-list.ts';
import { like } from './like.ts';
import { conjunction, disjunction, exclusive, isTest, negation } from './logic.ts';
import { exists, inSubquery, quantified, type Subquery, scalarSubquery } from './subquery.ts';
import type { Value } from './value.ts';

export interface Resolver {
  readonly session: SessionView;
  readonly paramTypes: readonly SqlType[];
  /** Resolves a column. Throws 1054, 1052. */
  column(reference: ColumnReference): Compiled;
  /** The already computed aggregate or GROUP BY key that replaces this expression, if any. */
  replaced(expression: Expression): Compiled | undefined;
  /** Plans a subquery; `make` builds the expression that reads its result. */
  subquery(query: QueryExpression, make: (subquery: Subquery) => Compiled): Compiled;
  /** Resolves VALUES(column). Throws 1054. */
  insertedValue(reference: ColumnReference): Compiled;
  /** Resolves DEFAULT(column). Throws 1054. */
  defaultValue(reference: ColumnReference): Compiled;
  /** Types of the user variables assigned so far in the statement. */
  readonly variableTypes: Map<string, SqlType>;
  /** Marks the plan as dependent on session state, and so not cacheable. */
  volatile(): void;
}

/** Compiles an expression. Throws the errors of name resolution, 1235, 1241, 1305, 1582. */
export function compile(expression: Expression, resolver: Resolver): Compiled {
  const replaced = resolver.replaced(expression);
  if (replaced !== undefined) return replaced;
  const make = BY_KIND[expression.kind] as Make<Expression>;
  const compiled = make(expression, (node) => compile(node, resolver), resolver);
  return isPredicate(expression) ? { ...compiled, type: TRUTH } : compiled;
}

const PREDICATES = /^(?:in-list|between|like|regexp|is)$/;
const PREDICATE_NAMES = /^(?:[<>=!]=?|<=>|AND|OR|XOR|NOT|ISNULL|REGEXP_LIKE)$/;

function isPredicate(node: Expression): boolean {
  if (node.kind === 'literal') return node.type === 'bool';
  if (node.kind === 'unary' && node.operand.kind === 'exists') return false;
  if (node.kind === 'function') return PREDICATE_NAMES.test(node.name);
  return 'operator' in node ? PREDICATE_NAMES.test(node.operator) : PREDICATES.test(node.kind);
}

/** @param sub compiles an operand */
type Make<Node> = (node: Node, sub: Sub, resolver: Resolver) => Compiled;
type Sub = (node: Expression) => Compiled;

const BY_KIND: {
  readonly [Kind in Expression['kind']]: Make<Extract<Expression, { kind: Kind }>>;
} = {
  literal: (node, _, { session }) => ofConnection(literal(node), session),
  parameter: (node, _, { session, paramTypes }) =>
    ofConnection(parameter(node, paramTypes), session),
  column: (node, _, resolver) => resolver.column(node),
  unary,
  binary: binaryNode,
  'in-list': membership,
  between: ({ operand, low, high, negated }, sub) =>
    negatedIf(negated, between(sub(operand), sub(low), sub(high))),
  like: ({ operand, pattern, escape: sign = '\\', negated }, sub) =>
    negatedIf(negated, like(sub(operand), sub(pattern), sign)),
  regexp: ({ operand, pattern, negated }, sub) =>
    negatedIf(negated, regexpTest('regexp', sub(operand), sub(pattern))),
  is: ({ operand, truth, negated }, sub) => isTest(sub(operand), truth, negated),
  case: (node, sub, { session }) => caseWhen(node, sub, session),
  function: scalarFunction,
  cast: (node, sub, { session }) => castCall(node, sub(node.operand), session),
  'convert-using': ({ operand, charset }, sub) => {
    checkCharset(charset);
    return convertUsing(sub(operand), /^binary$/i.test(charset));
  },
  collate: ({ operand, collation }, sub, { session }) =>
    collate(sub(operand), collation, session.version),
  trim: ({ direction, removed, operand }, sub, { session }) =>
    trimCall(session, direction, removed === undefined ? undefined : sub(removed), sub(operand)),
  'user-variable': variable,
  'system-variable': variable,
  'variable-assignment': variable,
  subquery: ({ query }, _, resolver) => resolver.subquery(query, scalarSubquery),
  exists: ({ query }, _, resolver) => resolver.subquery(query, exists),
  'in-subquery': ({ operand, query, negated }, sub, resolver) => {
    const members = operands(operand, sub);
    return resolver.subquery(query, (rows) => negatedIf(negated, inSubquery(members, rows)));
  },
  quantified: ({ operator, quantifier, left, query }, sub, resolver) => {
    const isIn = operator === (quantifier === 'ANY' ? '=' : '!=');
    if (isIn) {
      return sub({ kind: 'in-subquery', operand: left, query, negated: quantifier === 'ALL' });
    }
    const value = sub(left);
    return resolver.subquery(query, (rows) => quantified(value, rows, operator, quantifier));
  },
  'inserted-value': ({ column }, _, resolver) => resolver.insertedValue(column),
  default: ({ column }, _, resolver) => {
    if (column === undefined) throw notSimulated('DEFAULT in an expression');
    return resolver.defaultValue(column);
  },
  row: () => {
    throw new SqlError(ER.OPERAND_COLUMNS, 'Operand should contain 1 column(s)');
  },
  aggregate: () => {
    throw new SqlError(ER.INVALID_GROUP_FUNC_USE, 'Invalid use of group function');
  },
  window: ({ call }) => {
    // The stray quote at the end is in MySQL's message too.
    const name = call.name.toLowerCase();
    throw new SqlError(
      ER.WINDOW_INVALID_WINDOW_FUNC_USE,
      `You cannot use the window function '${name}' in this context.'`,
    );
  },
  interval: misplaced,
  'time-unit': misplaced,
};

function misplaced({ kind }: Expression): never {
  throw notSimulated(`'${kind}' in an expression`);
}

function negatedIf(negated: boolean, test: Compiled): Compiled {
  return negated ? negation(test) : test;
}

function membership({ operand, list, negated }: InList, sub: Sub): Compiled {
  const isRow = operand.kind === 'row';
  const left = operands(operand, sub);
  const items = list.map((item) => (isRow ? operands(item, sub) : [sub(item)]));
  const oneByOne = isRow
    ? items.map((item) => compareRows('=', left, item)).reduce((a, b) => disjunction(a, b))
    : inList(left[0] as Compiled, items.flat());
  return negatedIf(
    negated,
    list.every(isLiteralValue) ? inSortedList(oneByOne, left, items) : oneByOne,
  );
}

/** Whether its syntax alone shows that it is constant during a statement. */
function isLiteralValue(expression: Expression): boolean {
  if (expression.kind === 'row') return expression.members.every(isLiteralValue);
  if (expression.kind === 'unary') return isLiteralValue(expression.operand);
  return expression.kind === 'literal' || expression.kind === 'parameter';
}

/** The members of a row constructor, or the one expression. Throws 1235 for a row subquery. */
function operands(expression: Expression, sub: Sub): Compiled[] {
  if (expression.kind === 'subquery' && returnsRow(expression.query)) throw rowOfSubquery();
  return expression.kind === 'row' ? expression.members.map(sub) : [sub(expression)];
}

function returnsRow(query: QueryExpression): boolean {
  return query.kind === 'select' && query.items.length > 1;
}

function rowOfSubquery(): SqlError {
  return notSimulated('the comparison of a row with a subquery; IN works');
}

function binaryNode(expression: Binary, sub: Sub): Compiled {
  const { operator, left, right } = expression;
  if (operator === '->' || operator === '->>') return sub(jsonOperatorCall(expression));
  if (left.kind === 'row' || right.kind === 'row') {
    if (left.kind === 'subquery' || right.kind === 'subquery') {
      throw rowOfSubquery();
    }
    return compareRows(operator, operands(left, sub), operands(right, sub));
  }
  if (right.kind === 'interval') {
    const sign = operator === '-' ? -1 : 1;
    return addInterval(sub(left), sub(right.value), right.unit, sign);
  }
  if (left.kind === 'interval') return addInterval(sub(right), sub(left.value), left.unit, 1);
  return binary(operator, sub(left), sub(right));
}

/** `column->'path'` is JSON_EXTRACT, and `->>` unquotes the result. Throws 1064. */
function jsonOperatorCall({ operator, left, right }: Binary): Expression {
  if (left.kind !== 'column' || right.kind !== 'literal' || right.type !== 'string') {
    const rule = `${operator} needs a column on its left and a string literal on its right`;
    throw new SqlError(ER.PARSE_ERROR, `You have an error in your SQL syntax; ${rule}`);
  }
  const extracted: Expression = { kind: 'function', name: 'JSON_EXTRACT', args: [left, right] };
  if (operator === '->') return extracted;
  return { kind: 'function', name: 'JSON_UNQUOTE', args: [extracted] };
}

function compareRows(
  operator: Binary['operator'],
  left: readonly Compiled[],
  right: readonly Compiled[],
): Compiled {
  const [a, ...restA] = left as [Compiled, ...Compiled[]];
  const [b, ...restB] = right as [Compiled, ...Compiled[]];
  if (left.length !== right.length) {
    throw new SqlError(ER.OPERAND_COLUMNS, `Operand should contain ${left.length} column(s)`);
  }
  if (restA.length === 0) return binary(operator, a, b);
  const rest = compareRows(operator, restA, restB);
  if (operator === '=' || operator === '<=>') return conjunction(binary(operator, a, b), rest);
  if (operator === '!=') return disjunction(binary('!=', a, b), rest);
  const strict = operator === '<=' ? '<' : operator === '>=' ? '>' : operator;
  return disjunction(binary(strict, a, b), conjunction(binary('=', a, b), rest));
}

const LOGICAL = {
  AND: conjunction,
  OR: disjunction,
  XOR: exclusive,
  '|': bitwise((a, b) => a | b),
  '&': bitwise((a, b) => a & b),
  '^': bitwise((a, b) => a ^ b),
  '<<': bitwise((a, b) => (b > 63n ? 0n : a << b)),
  '>>': bitwise((a, b) => (b > 63n ? 0n : a >> b)),
};

function isOneOf<const T extends string>(text: string, texts: readonly T[]): text is T {
  return texts.includes(text as T);
}

function binary(sign: Binary['operator'], left: Compiled, right: Compiled): Compiled {
  if (isOneOf(sign, ['=', '<=>', '!=', '<', '<=', '>', '>='])) return comparison(sign, left, right);
  if (isOneOf(sign, ['+', '-', '*', '/', 'DIV', 'MOD'])) return arithmetic(sign, left, right);
  return LOGICAL[sign as keyof typeof LOGICAL](left, right);
}

function unary({ operator, operand }: Unary, sub: Sub): Compiled {
  if (operator === '-') return negate(sub(operand));
  if (operator === 'NOT') return negation(sub(operand));
  if (operator === '~') return complement(sub(operand));
  return operator === 'BINARY' ? castTo(sub(operand), BYTES) : sub(operand);
}

const INTERVAL_CALLS: ReadonlySet<string> = new Set(['DATE_ADD', 'DATE_SUB', 'ADDDATE', 'SUBDATE']);

function scalarFunction(call: FunctionCall, sub: Sub, resolver: Resolver): Compiled {
  const { name } = call;
  const [first, second] = call.args;
  if (first?.kind === 'time-unit') return unitCall(name, first.unit, call.args.slice(1).map(sub));
  if (INTERVAL_CALLS.has(name) && first !== undefined && second !== undefined) {
    if (second.kind !== 'interval' && name.startsWith('DATE_')) {
      throw notSimulated(`${name} without INTERVAL`);
    }
    const [amount, unit] =
      second.kind === 'interval' ? [second.value, second.unit] : [second, 'DAY'];
    return addInterval(sub(first), sub(amount), unit, /SUB/.test(name) ? -1 : 1);
  }
  return functionNamed(name, resolver.session)(call.args.map(sub));
}

function variable(
  node: Extract<Expression, { kind: `${string}variable${string}` }>,
  sub: Sub,
  resolver: Resolver,
): Compiled {
  const { name } = node;
  const { session } = resolver;
  resolver.volatile();
  if (node.kind === 'variable-assignment') {
    const value = jsonAsText(sub(node.value));
    resolver.variableTypes.set(name, value.type);
    return varying(value.type, (ctx, chunk, row) => {
      const assigned = value.evaluate(ctx, chunk, row);
      ctx.session.setUserVariable(name, assigned, value.type);
      return assigned;
    });
  }
  if (node.kind === 'user-variable') {
    const known = resolver.variableTypes.get(name) ?? session.userVariable(name)?.type;
    const type = known ?? NULL_TYPE;
    return constant(type, (ctx) => ctx.session.userVariable(name)?.value ?? null);
  }
  const { type, value } = session.systemVariable(name, node.scope);
  return constant(literalIn(type, session), () => value);
}

/** Compiles a literal. One that is not part of the statement's shape is read by its ordinal. */
function literal(node: Literal): Compiled {
  const { ordinal } = node;
  const type = literalType(node);
  const bare = bareOf(node.value);
  if (ordinal === undefined) {
    const fixed = constant(type, () => bare);
    const whole = typeof bare === 'number' || typeof bare === 'bigint';
    return whole && type.kind === 'int' ? { ...fixed, literal: bare } : fixed;
  }
  if (type.kind === 'int' || node.type === 'string') {
    return constant(type, (ctx) => ctx.literals[ordinal] as Value);
  }
  return constant(type, (ctx) => bareOf(ctx.literals[ordinal] as Literal['value']));
}

function literalType(node: Literal): SqlType {
  switch (node.type) {
    case 'int':
      return typeof node.value === 'bigint' && node.value > MAX_SIGNED ? UNSIGNED_BIGINT : BIGINT;
    case 'bool':
      return BIGINT;
    case 'decimal': {
      const value = node.value as Decimal;
      return decimalType(formatDecimal(value).replace(/\D/g, '').length, value.scale);
    }
    case 'real':
      return DOUBLE;
    case 'null':
      return NULL_TYPE;
    default:
      if (typeof node.value === 'object' && node.value !== null) return DIGITS;
      if (node.ordinal !== undefined) return LITERAL_TEXT;
      return { ...LITERAL_TEXT, length: String(node.value).length };
  }
}

/** Unwraps a literal's value; a hex literal becomes a binary string. */
function bareOf(value: Literal['value']): Value {
  if (typeof value !== 'object' || value === null) return value;
  if ('hex' in value) return fromHex(value.hex);
  return value.kind === 'real' ? value.value : value;
}

function parameter({ index }: ParameterMarker, paramTypes: readonly SqlType[]): Compiled {
  const type = paramTypes[index] ?? NULL_TYPE;
  return constant(type, (ctx) => bareOf(ctx.params[index] ?? null));
}
