/**
 * Generates the expressions that the model evaluates. None of them can fail, because a server may
 * skip or reorder their evaluation. Each starts from a column, which decides its collation.
 */
import { call, constant, type ModelExpression, strictCall } from '../model/expression.ts';
import { columnsOf } from '../model/select.ts';
import {
  COLLATED,
  compare,
  isTrue,
  type Kind,
  type ModelValue,
  rounded,
  TRUE,
  UNIT,
  whole,
} from '../model/values.ts';
import {
  between,
  type ComparisonSymbol,
  comparison,
  inList,
  isNotTrue,
  isNull,
  like,
  logical,
  not,
  OPERATORS,
  pairComparison,
  RANGE_OPERATORS,
  test,
} from './comparisons.ts';
import type { ColumnScope } from './scope.ts';
import { opaque, widened } from './workarounds.ts';

/** A template, and the function of its operands that it computes. */
type Form<Operand> = readonly [template: string, compute: (a: Operand, b: Operand) => ModelValue];

const ADDITIVE: readonly Form<bigint>[] = [
  ['($ + $)', (a, b) => a + b],
  ['($ - $)', (a, b) => a - b],
  ['GREATEST($, $)', (a, b) => (a - b > 0n ? a : b)],
  ['LEAST($, $)', (a, b) => (a - b < 0n ? a : b)],
];

const EXACT: readonly Form<bigint>[] = [
  ...ADDITIVE,
  ['($ * 3)', (a) => a * 3n],
  ['($ % $)', (a, b) => (b === 0n ? null : a % b)],
  ['(- $)', (a) => -a],
  ['ABS($)', (a) => (a < 0n ? -a : a)],
];

const INTEGER: readonly Form<bigint>[] = [
  ...EXACT,
  ['($ DIV $)', (a, b) => (b === 0n ? null : whole(a / b))],
  ['SIGN($)', (a) => whole(compare('int', a, 0n))],
  ['CAST($ & $ & 255 AS SIGNED)', (a, b) => whole((a / UNIT) & (b / UNIT) & 255n)],
  ['CAST(($ ^ $) & 255 AS SIGNED)', (a, b) => whole(((a / UNIT) ^ (b / UNIT)) & 255n)],
];

const DECIMAL: readonly Form<bigint>[] = [
  ...EXACT,
  ['(ROUND($, 1) + 0.00)', (a) => rounded(a, UNIT / 10n)],
  ['(TRUNCATE($, 0) + 0.00)', (a) => a - (a % UNIT)],
];

const CONCAT: Form<string> = ['CONCAT($, $)', (a, b) => a + b];

const STRING: readonly Form<string>[] = [
  CONCAT,
  ['UPPER($)', (a) => a.toUpperCase()],
  ['LOWER($)', (a) => a.toLowerCase()],
  ['TRIM($)', (a) => a.trim()],
  ['LEFT($, 1)', (a) => a.slice(0, 1)],
  ['SUBSTRING($, 2)', (a) => a.slice(1)],
  ['REVERSE($)', (a) => [...a].reverse().join('')],
];

const FORMS: Readonly<Partial<Record<Kind, readonly (Form<bigint> | Form<string>)[]>>> = {
  int: INTEGER,
  decimal: DECIMAL,
  double: ADDITIVE,
  text: STRING,
  general: STRING,
  unicode: STRING,
  bytes: [CONCAT],
};

const PATTERNS = ['a%', '%b', '_', '%', 'a_', 'A', '%e%', '1%', '_%_', '% '];

/** An expression of the column's kind, nested up to `depth` levels. */
export function randomExpression(
  scope: ColumnScope,
  depth: number,
  column = scope.column(),
): ModelExpression {
  const { choices } = scope;
  if (depth === 0 || choices.oneIn(2)) return column;
  const { kind } = column;
  const [first, second] = [randomExpression(scope, depth - 1, column), scope.operand(kind)];
  const forms = FORMS[kind];
  if (forms === undefined || choices.oneIn(3)) return conditional(scope, first, second);
  const [template, compute] = choices.pick(forms) as Form<bigint | string>;
  const result = strictCall(kind, template, [first, second].slice(0, compute.length), compute);
  // In MariaDB, a DECIMAL remainder can be -0.00, which is not equal to 0.
  return kind === 'decimal' && template.includes('%') ? widened(scope, result) : result;
}

function conditional(scope: ColumnScope, a: ModelExpression, b: ModelExpression): ModelExpression {
  const { kind } = a;
  const chosen = (when: ModelValue, yes: ModelValue, no: ModelValue = null): ModelValue =>
    isTrue(when) ? yes : no;
  const choice = (template: string, ...results: ModelExpression[]) =>
    call(kind, template, [simpleCondition(scope, 0), ...results], chosen);
  const unlessEqual = (x: ModelValue, y: ModelValue): ModelValue =>
    test(kind, x, '=', y) === TRUE ? null : x;
  return scope.choices.weighted([
    [1, () => call(kind, 'COALESCE($, $)', [a, b], (x, y) => x ?? y)],
    [1, () => call(kind, 'IFNULL($, $)', [a, b], (x, y) => x ?? y)],
    [1, () => call(kind, 'NULLIF($, $)', [a, b], unlessEqual)],
    [1, () => choice('IF($, $, $)', a, b)],
    [1, () => choice('CASE WHEN $ THEN $ ELSE $ END', a, b)],
    [1, () => choice('CASE WHEN $ THEN $ END', a)],
  ]);
}

/** Conditions combined by logical operators. `other` generates more kinds, such as subqueries. */
export function randomCondition(
  scope: ColumnScope,
  depth: number,
  other?: () => ModelExpression,
): ModelExpression {
  const { choices } = scope;
  const part = (): ModelExpression => randomCondition(scope, depth - 1, other);
  const nests = Number(depth > 0);
  return choices.weighted([
    [5, () => simpleCondition(scope, 1)],
    [3, () => indexCondition(scope)],
    [other ? 3 : 0, () => (other as () => ModelExpression)()],
    [4 * nests, () => logical(part(), choices.pick(['AND', 'OR', 'OR', 'XOR']), part())],
    [nests, () => not(part())],
    [nests, () => isNotTrue(part())],
  ]);
}

/** The optimizers of MariaDB and MySQL confuse `<=>` with an `=` on the same columns. */
export function compared(
  scope: ColumnScope,
  left: ModelExpression,
  operator: ComparisonSymbol,
  right: ModelExpression,
): ModelExpression {
  const condition = comparison(left, operator, right);
  return operator === '<=>' ? opaque(scope, condition) : condition;
}

function simpleCondition(scope: ColumnScope, depth: number): ModelExpression {
  const { choices } = scope;
  const value = randomExpression(scope, depth);
  const { kind } = value;
  const operand = (): ModelExpression =>
    choices.oneIn(15) ? constant(kind, null) : scope.operand(kind);
  const literal = (): ModelExpression => scope.literal(kind);
  const pair = (): ModelExpression => {
    const next = scope.column();
    const operator = choices.pick(['=', '<', '>=']);
    return pairComparison([value, next], operator, [literal(), scope.literal(next.kind)]);
  };
  const mixed = (): ModelExpression => scope.find('int', 'decimal', 'bigint') ?? literal();
  return choices.weighted([
    [6, () => compared(scope, value, choices.pick(OPERATORS), operand())],
    [kind === 'decimal' ? 2 : 0, () => compared(scope, value, choices.pick(OPERATORS), mixed())],
    [1, () => between(value, literal(), literal())],
    [1, () => inList(value, choices.list(1, 3, operand), choices.oneIn(3))],
    [1, () => inList(value, choices.list(4, 12, literal), choices.oneIn(3))],
    [2, () => isNull(value, choices.oneIn(2))],
    [Number(scope.statement.comparesRows), pair],
    [COLLATED.includes(kind) ? 3 : 0, () => like(value, choices.pick(PATTERNS))],
  ]);
}

/** A point or a range on the columns of an index. */
export function indexCondition(scope: ColumnScope): ModelExpression {
  const { choices } = scope;
  const source = choices.pick(scope.sources);
  const columns = columnsOf(source);
  const index = choices.pick(source.relation.table?.indexes ?? []);
  const positions = index?.columns.slice(0, choices.between(1, 2)) ?? [0];
  const conditions = positions.map((position, at) => {
    const column = columns[position] as ModelExpression;
    const literal = (): ModelExpression => scope.literal(column.kind);
    const bound = (): ModelExpression =>
      comparison(column, choices.pick(RANGE_OPERATORS), literal());
    const isLast = Number(at === positions.length - 1);
    return choices.weighted([
      [3, () => comparison(column, '=', literal())],
      [2, () => inList(column, choices.list(2, 5, literal))],
      [isLast, () => isNull(column)],
      [3 * isLast, bound],
      [isLast, () => logical(bound(), choices.pick(['AND', 'OR']), bound())],
      [isLast, () => between(column, literal(), literal())],
    ]);
  });
  return conditions.reduce((all, next) => logical(all, 'AND', next));
}

/** Mostly an equality of two columns, which hash, merge and index joins need. */
export function joinCondition(left: ColumnScope, right: ColumnScope): ModelExpression {
  const { choices, statement } = left;
  const both = statement.scope([...left.sources, ...right.sources]);
  const pairs = left.columns.flatMap((a) =>
    right.columns.filter(({ kind }) => kind === a.kind).map((b) => [a, b] as const),
  );
  if (pairs.length === 0 || choices.oneIn(10)) return randomCondition(both, 0);
  const equality = (): ModelExpression => {
    const [a, b] = choices.pick(pairs);
    const key = choices.oneIn(8) ? randomExpression(left, 1, a) : a;
    return compared(left, key, choices.oneIn(10) ? '<=>' : '=', b);
  };
  return choices.weighted([
    [5, equality],
    [1, () => logical(equality(), 'AND', equality())],
    [2, () => logical(equality(), 'AND', randomCondition(both, 0))],
  ]);
}
