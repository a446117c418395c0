/** SQL's comparisons and three-valued logic. */
import { call, type Expression, strictCall } from '../model/expression.ts';
import {
  compare,
  FALSE,
  folded,
  isTrue,
  type Kind,
  TRUE,
  truth,
  type Value,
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

export type Operator = keyof typeof HOLDS;

export const RANGE_OPERATORS = ['<', '<=', '>', '>='] as const;
export const OPERATORS: readonly Operator[] = ['=', '=', '<>', '<=>', ...RANGE_OPERATORS];

export function test(kind: Kind, a: Value, operator: Operator, b: Value): Value {
  if (operator !== '<=>' && (a === null || b === null)) return null;
  return truth(HOLDS[operator](compare(kind, a, b)));
}

export function allOf(values: readonly Value[]): Value {
  if (values.includes(FALSE)) return FALSE;
  return values.includes(null) ? null : TRUE;
}

export function anyOf(values: readonly Value[]): Value {
  if (values.some(isTrue)) return TRUE;
  return values.includes(null) ? null : FALSE;
}

export function negated(value: Value): Value {
  return value === null ? null : truth(!isTrue(value));
}

export function comparison(left: Expression, operator: Operator, right: Expression): Expression {
  const compute = (a: Value, b: Value): Value => test(left.kind, a, operator, b);
  return call('int', `($ ${operator} $)`, [left, right], compute);
}

export function between(value: Expression, low: Expression, high: Expression): Expression {
  return call('int', '($ BETWEEN $ AND $)', [value, low, high], (v, from, to) =>
    allOf([test(value.kind, v, '>=', from), test(value.kind, v, '<=', to)]),
  );
}

export function inList(value: Expression, list: readonly Expression[], not = false): Expression {
  const template = `($ ${not ? 'NOT ' : ''}IN (${list.map(() => '$').join(', ')}))`;
  return call('int', template, [value, ...list], (v, ...members) => {
    const found = anyOf(members.map((member) => test(value.kind, v, '=', member)));
    return not ? negated(found) : found;
  });
}

/** `(a, b) < (c, d)`, and the like. */
export function pairComparison(
  [a, b]: readonly [Expression, Expression],
  operator: '=' | '<' | '>=',
  right: readonly [Expression, Expression],
): Expression {
  return call('int', `(($, $) ${operator} ($, $))`, [a, b, ...right], (w, x, y, z) => {
    const rest = allOf([test(a.kind, w, '=', y), test(b.kind, x, operator, z)]);
    if (operator === '=') return rest;
    return anyOf([test(a.kind, w, operator === '<' ? '<' : '>', y), rest]);
  });
}

export function isNull(value: Expression, not = false): Expression {
  return call('int', `($ IS ${not ? 'NOT ' : ''}NULL)`, [value], (v) =>
    truth((v === null) !== not),
  );
}

/** Unlike `=`, LIKE does not ignore trailing spaces. */
export function like(value: Expression, pattern: string): Expression {
  const source = folded(value.kind, pattern).replaceAll('_', '.').replaceAll('%', '.*');
  const regexp = new RegExp(`^${source}$`);
  return strictCall<string>('int', `($ LIKE '${pattern}')`, [value], (text) =>
    truth(regexp.test(folded(value.kind, text))),
  );
}

export function logical(a: Expression, operator: 'AND' | 'OR' | 'XOR', b: Expression): Expression {
  const combine = (x: Value, y: Value): Value => {
    if (operator !== 'XOR') return (operator === 'AND' ? allOf : anyOf)([x, y]);
    return x === null || y === null ? null : truth(isTrue(x) !== isTrue(y));
  };
  return { ...call('int', `($ ${operator} $)`, [a, b], combine), parts: [a, b] };
}

export function not(condition: Expression): Expression {
  return { ...call('int', '(NOT $)', [condition], negated), parts: [condition] };
}

export function isNotTrue(condition: Expression): Expression {
  const made = call('int', '($ IS NOT TRUE)', [condition], (value) => truth(!isTrue(value)));
  return { ...made, parts: [condition] };
}
