/** SQL's comparisons and three-valued logic. */
import { call, type ModelExpression, strictCall } from '../model/expression.ts';
import {
  compare,
  FALSE,
  folded,
  isTrue,
  type Kind,
  type ModelValue,
  TRUE,
  truth,
} from '../model/values.ts';

const HOLDS = {
  '=': (sign: number) => sign === 0,
  '<>': (sign: number) => sign !== 0,
  '<': (sign: number) => sign < 0,
  '<=': (sign: number) => sign <= 0,
  '>': (sign: number) => sign > 0,
  '>=': (sign: number) => sign >= 0,
  '<=>': (sign: number) => sign === 0,
} as const;

export type ComparisonSymbol = keyof typeof HOLDS;

export const RANGE_OPERATORS = ['<', '<=', '>', '>='] as const;
export const OPERATORS: readonly ComparisonSymbol[] = ['=', '=', '<>', '<=>', ...RANGE_OPERATORS];

export function test(
  kind: Kind,
  a: ModelValue,
  operator: ComparisonSymbol,
  b: ModelValue,
): ModelValue {
  if (operator !== '<=>' && (a === null || b === null)) return null;
  return truth(HOLDS[operator](compare(kind, a, b)));
}

export function allOf(values: readonly ModelValue[]): ModelValue {
  if (values.includes(FALSE)) return FALSE;
  return values.includes(null) ? null : TRUE;
}

export function anyOf(values: readonly ModelValue[]): ModelValue {
  if (values.some(isTrue)) return TRUE;
  return values.includes(null) ? null : FALSE;
}

export function negated(value: ModelValue): ModelValue {
  return value === null ? null : truth(!isTrue(value));
}

export function comparison(
  left: ModelExpression,
  operator: ComparisonSymbol,
  right: ModelExpression,
): ModelExpression {
  const compute = (a: ModelValue, b: ModelValue): ModelValue => test(left.kind, a, operator, b);
  return call('int', `($ ${operator} $)`, [left, right], compute);
}

export function between(
  value: ModelExpression,
  low: ModelExpression,
  high: ModelExpression,
): ModelExpression {
  return call('int', '($ BETWEEN $ AND $)', [value, low, high], (v, from, to) =>
    allOf([test(value.kind, v, '>=', from), test(value.kind, v, '<=', to)]),
  );
}

export function inList(
  value: ModelExpression,
  list: readonly ModelExpression[],
  not = false,
): ModelExpression {
  const template = `($ ${not ? 'NOT ' : ''}IN (${list.map(() => '$').join(', ')}))`;
  return call('int', template, [value, ...list], (v, ...members) => {
    const found = anyOf(members.map((member) => test(value.kind, v, '=', member)));
    return not ? negated(found) : found;
  });
}

/** `(a, b) < (c, d)`, and the like. */
export function pairComparison(
  [a, b]: readonly [ModelExpression, ModelExpression],
  operator: '=' | '<' | '>=',
  right: readonly [ModelExpression, ModelExpression],
): ModelExpression {
  return call('int', `(($, $) ${operator} ($, $))`, [a, b, ...right], (w, x, y, z) => {
    const rest = allOf([test(a.kind, w, '=', y), test(b.kind, x, operator, z)]);
    if (operator === '=') return rest;
    return anyOf([test(a.kind, w, operator === '<' ? '<' : '>', y), rest]);
  });
}

export function isNull(value: ModelExpression, not = false): ModelExpression {
  return call('int', `($ IS ${not ? 'NOT ' : ''}NULL)`, [value], (v) =>
    truth((v === null) !== not),
  );
}

/** Unlike `=`, LIKE does not ignore trailing spaces. */
export function like(value: ModelExpression, pattern: string): ModelExpression {
  const source = folded(value.kind, pattern).replaceAll('_', '.').replaceAll('%', '.*');
  const regexp = new RegExp(`^${source}$`);
  return strictCall<string>('int', `($ LIKE '${pattern}')`, [value], (text) =>
    truth(regexp.test(folded(value.kind, text))),
  );
}

export function logical(
  a: ModelExpression,
  operator: 'AND' | 'OR' | 'XOR',
  b: ModelExpression,
): ModelExpression {
  const combine = (x: ModelValue, y: ModelValue): ModelValue => {
    if (operator !== 'XOR') return (operator === 'AND' ? allOf : anyOf)([x, y]);
    return x === null || y === null ? null : truth(isTrue(x) !== isTrue(y));
  };
  return { ...call('int', `($ ${operator} $)`, [a, b], combine), parts: [a, b] };
}

export function not(condition: ModelExpression): ModelExpression {
  return { ...call('int', '(NOT $)', [condition], negated), parts: [condition] };
}

export function isNotTrue(condition: ModelExpression): ModelExpression {
  const made = call('int', '($ IS NOT TRUE)', [condition], (value) => truth(!isTrue(value)));
  return { ...made, parts: [condition] };
}
