import { notSimulated } from '../../../shared/errors.ts';
import { BIGINT } from '../../schema/catalog-type.ts';
import type { Is } from '../../sql/ast/ast.ts';
import type { Compiled } from '../context.ts';
import { operandTruth } from './coerce.ts';
import { computed, ofOne } from './expression-constant.ts';

/** Three-valued AND or OR: the decisive value wins even over NULL, and short-circuits. */
function decidedBy(decisive: boolean): (left: Compiled, right: Compiled) => Compiled {
  const decided = decisive ? 1 : 0;
  return (left, right) =>
    computed(BIGINT, [left, right], (ctx, chunk, row) => {
      const a = operandTruth(left.evaluate(ctx, chunk, row), left.type, ctx);
      if (a === decisive) return decided;
      const b = operandTruth(right.evaluate(ctx, chunk, row), right.type, ctx);
      if (b === decisive) return decided;
      return a === null || b === null ? null : 1 - decided;
    });
}

/** AND. */
export const conjunction = decidedBy(false);
/** OR. */
export const disjunction = decidedBy(true);

/** XOR: NULL if either side is. */
export function exclusive(left: Compiled, right: Compiled): Compiled {
  return computed(BIGINT, [left, right], (ctx, chunk, row) => {
    const a = operandTruth(left.evaluate(ctx, chunk, row), left.type, ctx);
    const b = operandTruth(right.evaluate(ctx, chunk, row), right.type, ctx);
    if (a === null || b === null) return null;
    return a === b ? 0 : 1;
  });
}

export function negation(operand: Compiled): Compiled {
  // TiDB's answer depends on the clause in which it stands.
  if (operand.type.json === true) throw notSimulated('NOT of a JSON value');
  return ofOne(BIGINT, operand, (value, ctx) => (operandTruth(value, operand.type, ctx) ? 0 : 1));
}

export function isTest(operand: Compiled, wanted: Is['truth'], negated: boolean): Compiled {
  const test = computed(BIGINT, [operand], (ctx, chunk, row) => {
    const value = operand.evaluate(ctx, chunk, row);
    const holds =
      wanted === 'NULL'
        ? value === null
        : operandTruth(value, operand.type, ctx) === (wanted === 'TRUE');
    return holds === negated ? 0 : 1;
  });
  const { column } = operand;
  return wanted === 'NULL' && negated && column !== undefined ? { ...test, notNull: column } : test;
}
