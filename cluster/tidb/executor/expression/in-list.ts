/** `x IN (a, b, …)`: a linear search, or a binary search over many constants. */

import { countBefore } from '../../../../base/binary-search.ts';
import { cached } from '../../../../base/cached.ts';
import { BIGINT, Coercibility } from '../../schema/catalog-type.ts';
import { type Compiled, constantValue, type Evaluate, type StatementContext } from '../context.ts';
import { inOneCollation } from './collation.ts';
import { type CompareValues, comparer, comparerOf } from './comparison.ts';
import { computed } from './expression-constant.ts';
import type { Value } from './value.ts';

/** `operand IN (list)`: NULL if nothing matched and some comparison was NULL. */
export function inList(operand: Compiled, list: readonly Compiled[]): Compiled {
  const operation = list.length === 1 ? 'IN' : 'in';
  const all = [operand, ...list];
  const isText = operand.type.kind === 'string' && operand.type.json !== true;
  const parts = isText ? inOneCollation(all, operation) : all;
  const [one, ...others] = parts as [Compiled, ...Compiled[]];
  const comparers = others.map((item) => comparerOf(one, item, operation));
  return computed(BIGINT, all, (ctx, chunk, row) => {
    const value = one.evaluate(ctx, chunk, row);
    if (value === null) return null;
    let unknown = false;
    for (let i = 0; i < list.length; i++) {
      const item = (others[i] as Compiled).evaluate(ctx, chunk, row);
      const sign = (comparers[i] as CompareValues)(value, item, ctx);
      if (sign === 0) return 1;
      if (sign === null) unknown = true;
    }
    return unknown ? null : 0;
  });
}

/** Shorter lists are searched linearly. */
const MIN_SORTED_LIST = 16;

type Tuple = readonly Value[];

/**
 * `x IN (…)` over many constants: sorts them once per statement and uses binary search. Falls back
 * to `slow` for a NULL operand, and for a miss when the list contains NULL.
 *
 * @param list literals and parameters, which are constant during the statement
 */
export function inSortedList(
  slow: Compiled,
  operands: readonly Compiled[],
  list: readonly (readonly Compiled[])[],
): Compiled {
  if (list.length < MIN_SORTED_LIST || !list.every((item) => haveSameTypes(operands, item)))
    return slow;
  const comparers = operands.map(({ type }) => comparer(type, type, 'in'));
  const compare = (a: Tuple, b: Tuple, ctx: StatementContext): number => {
    for (let i = 0; i < comparers.length; i++) {
      const sign = comparers[i]?.(a[i] as Value, b[i] as Value, ctx) ?? 0;
      if (sign !== 0) return sign;
    }
    return 0;
  };
  const known = new WeakMap<StatementContext, Tuple[]>();
  const membersOf = (ctx: StatementContext): Tuple[] => {
    const all = list.map((item) => item.map((each) => constantValue(each, ctx)));
    return all.filter((tuple) => !tuple.includes(null)).sort((a, b) => compare(a, b, ctx));
  };
  const evaluate: Evaluate = (ctx, chunk, row) => {
    const tuple = operands.map((operand) => operand.evaluate(ctx, chunk, row));
    if (tuple.includes(null)) return slow.evaluate(ctx, chunk, row);
    const sorted = cached(known, ctx, () => membersOf(ctx));
    const next = sorted[countBefore(sorted, (member) => compare(member, tuple, ctx) < 0)];
    if (next !== undefined && compare(next, tuple, ctx) === 0) return 1;
    return sorted.length < list.length ? slow.evaluate(ctx, chunk, row) : 0;
  };
  return { ...slow, evaluate };
}

/** Whether the constants compare with the operands in the operands' own types. */
function haveSameTypes(operands: readonly Compiled[], item: readonly Compiled[]): boolean {
  return operands.every(({ type }, i) => {
    const other = (item[i] as Compiled).type;
    if (other.kind === 'null') return true;
    const alike = type.kind === other.kind && type.bytes === other.bytes && !type.json;
    // An operand with weaker coercibility than a literal would take the literal's collation.
    const { coercibility = Coercibility.implicit } = type;
    return alike && type.name !== 'YEAR' && coercibility <= Coercibility.literal;
  });
}
