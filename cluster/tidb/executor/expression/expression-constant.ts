import type { Column } from '../../../shared/columns/column.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, Evaluate, StatementContext } from '../context.ts';
import { readValue, type Value } from './value.ts';

/** An expression that does not depend on the row. */
export function constant(type: SqlType, evaluate: Evaluate): Compiled {
  return { type, evaluate, column: undefined, constant: true };
}

/** An expression that is constant if all its operands are. */
export function computed(
  type: SqlType,
  operands: readonly Compiled[],
  evaluate: Evaluate,
): Compiled {
  return { type, evaluate, column: undefined, constant: operands.every((each) => each.constant) };
}

/** An expression that is evaluated for every row, even with constant operands. */
export function varying(type: SqlType, evaluate: Evaluate): Compiled {
  return { type, evaluate, column: undefined, constant: false };
}

type Known = NonNullable<Value>;
type OfOne = (value: Known, ctx: StatementContext) => Value;
export type OfTwo = (a: Known, b: Known, ctx: StatementContext) => Value;

/** A function of one operand that returns NULL for NULL. */
export function ofOne(type: SqlType, operand: Compiled, operation: OfOne): Compiled {
  return computed(type, [operand], (ctx, chunk, row) => {
    const value = operand.evaluate(ctx, chunk, row);
    return value === null ? null : operation(value, ctx);
  });
}

/** A function of two operands that returns NULL if either is NULL. Both are always evaluated. */
export function ofTwo(type: SqlType, left: Compiled, right: Compiled, operation: OfTwo): Compiled {
  return computed(type, [left, right], (ctx, chunk, row) => {
    const a = left.evaluate(ctx, chunk, row);
    const b = right.evaluate(ctx, chunk, row);
    return a === null || b === null ? null : operation(a, b, ctx);
  });
}

/** @param text the column's name in EXPLAIN, if needed */
export function columnAt(index: number, type: SqlType, text?: string): Compiled {
  const plain = type.kind === 'string' || type.kind === 'real' || type.kind === 'datetime';
  const evaluate: Evaluate = plain
    ? (_ctx, chunk, row) => (chunk.columns[index] as Column).get(row)
    : (_ctx, chunk, row) => readValue(chunk.columns[index] as Column, row, type);
  const column = { type, evaluate, column: index, constant: false };
  return text === undefined ? column : { ...column, text };
}
