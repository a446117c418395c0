/** Generates aggregate functions, for GROUP BY and for windows. */
import { type Cursor, type ModelExpression, strictCall } from '../model/expression.ts';
import { distinctRows } from '../model/select.ts';
import {
  compare,
  type Kind,
  type ModelValue,
  NUMERIC,
  rounded,
  UNIT,
  valueText,
  whole,
} from '../model/values.ts';
import { randomExpression } from './expressions.ts';
import type { ColumnScope } from './scope.ts';
import { opaque } from './workarounds.ts';

/** An expression over the rows of `cursor.group`. `compute` gets the values other than NULL. */
function aggregate<Operand extends ModelValue>(
  kind: Kind,
  template: string,
  operand: ModelExpression,
  compute: (values: Operand[]) => ModelValue,
): ModelExpression {
  const value = ({ group = [] }: Cursor): ModelValue => {
    let values = group.map((cursor) => operand.value(cursor)).filter((each) => each !== null);
    if (template.includes('DISTINCT')) {
      const rows = values.map((each) => [each]);
      values = distinctRows([operand.kind], rows).flat() as typeof values;
    }
    return compute(values as Operand[]);
  };
  return { kind, sql: template.replaceAll('$', () => operand.sql), value };
}

const total = (values: readonly bigint[]): bigint => values.reduce((sum, next) => sum + next, 0n);
const count = (values: readonly ModelValue[]): ModelValue => whole(values.length);
const sum = (values: readonly bigint[]): ModelValue => (values.length === 0 ? null : total(values));

export const COUNT_ALL: ModelExpression = {
  kind: 'int',
  sql: 'COUNT(*)',
  value: ({ group = [] }) => whole(group.length),
};

/** MariaDB's shortcut of taking MIN or MAX from an index can ignore conditions and joins. */
export function extreme(
  scope: ColumnScope,
  name: 'MIN' | 'MAX',
  given: ModelExpression,
): ModelExpression {
  const operand = opaque(scope, given);
  const wanted = name === 'MIN' ? -1 : 1;
  const better = (best: ModelValue, next: ModelValue): ModelValue =>
    best === null || compare(operand.kind, next, best) === wanted ? next : best;
  return aggregate(operand.kind, `${name}($)`, operand, (values) => values.reduce(better, null));
}

/** An aggregate whose result is exact in every context, and that a window accepts. */
export function basicAggregate(scope: ColumnScope): ModelExpression {
  const { choices } = scope;
  const operand = randomExpression(scope, 1);
  const number = scope.find(...NUMERIC);
  const summed = number && randomExpression(scope, 1, number);
  return choices.weighted([
    [2, () => COUNT_ALL],
    [1, () => aggregate('int', 'COUNT($)', operand, count)],
    [3, () => extreme(scope, choices.pick(['MIN', 'MAX']), operand)],
    [3, () => (summed ? aggregate(summed.kind, 'SUM($)', summed, sum) : COUNT_ALL)],
  ]);
}

/** AVG has four more digits than its operand. Servers keep even more in a derived table. */
export function average(scope: ColumnScope): ModelExpression {
  const operand = scope.find('int', 'decimal');
  if (operand === undefined) return COUNT_ALL;
  const step = operand.kind === 'int' ? 100n : 1n;
  return aggregate<bigint>('decimal', 'AVG($)', operand, (values) =>
    values.length === 0 ? null : rounded(total(values), step, BigInt(values.length)),
  );
}

/** An aggregate for the select list of the outermost query. */
export function anyAggregate(scope: ColumnScope): ModelExpression {
  const { choices } = scope;
  const integer = scope.find('int');
  const distinct = scope.find(...NUMERIC);
  return choices.weighted([
    [8, () => basicAggregate(scope)],
    [2, () => average(scope)],
    [2, () => aggregate('int', 'COUNT(DISTINCT $)', scope.column(), count)],
    [1, () => (distinct ? aggregate(distinct.kind, 'SUM(DISTINCT $)', distinct, sum) : COUNT_ALL)],
    [3, () => (integer ? ofIntegers(scope, integer) : COUNT_ALL)],
  ]);
}

const BITS = [
  ['BIT_AND', 2n ** 64n - 1n, (a: bigint, b: bigint) => a & b],
  ['BIT_OR', 0n, (a: bigint, b: bigint) => a | b],
  ['BIT_XOR', 0n, (a: bigint, b: bigint) => a ^ b],
] as const;

function ofIntegers({ choices }: ColumnScope, column: ModelExpression): ModelExpression {
  const small = strictCall<bigint>('int', 'ABS($ % 64)', [column], (value) => {
    const rest = value % whole(64);
    return rest < 0n ? -rest : rest;
  });
  const bits = (): ModelExpression => {
    const [name, start, combine] = choices.pick(BITS);
    return aggregate<bigint>('unsigned', `${name}($)`, small, (values) =>
      whole(values.reduce((all, next) => combine(all, next / UNIT), start)),
    );
  };
  const list = (): ModelExpression => {
    const template = `GROUP_CONCAT(${choices.pick(['', 'DISTINCT '])}$ ORDER BY $ DESC)`;
    return aggregate('text', template, column, (values) => {
      const sorted = values.sort((a, b) => compare('int', b, a));
      return values.length === 0 ? null : sorted.map(valueText).join(',');
    });
  };
  // The variance times n² is an integer, so rounding removes the error of floating point.
  const variance = (): ModelExpression => {
    const moment = choices.pick(['VAR_POP($)', 'POW(STDDEV_POP($), 2)']);
    const template = `ROUND(${moment} * POW(COUNT($), 2))`;
    return aggregate<bigint>('double', template, small, (values) => {
      const squares = total(values.map((value) => value * value));
      const scaled = BigInt(values.length) * squares - total(values) * total(values);
      return values.length === 0 ? null : scaled / UNIT;
    });
  };
  return choices.pick([bits, list, variance])();
}
