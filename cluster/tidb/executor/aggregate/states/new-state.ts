import { type Aggregate, isVariance } from '../aggregate.ts';
import { BitsState } from './bits.ts';
import { CountState } from './count.ts';
import { DistinctState } from './distinct.ts';
import { FirstRowState } from './first-row.ts';
import { ConcatState } from './group-concat.ts';
import { JsonArrayState } from './json-array.ts';
import { MinMaxState } from './min-max.ts';
import type { AggregateState } from './state.ts';
import { SumState } from './sum.ts';
import { VarianceState } from './variance.ts';

const STATES = {
  COUNT: CountState,
  SUM: SumState,
  AVG: SumState,
  MIN: MinMaxState,
  MAX: MinMaxState,
  BIT_AND: BitsState,
  BIT_OR: BitsState,
  BIT_XOR: BitsState,
  FIRST_ROW: FirstRowState,
  GROUP_CONCAT: ConcatState,
  JSON_ARRAYAGG: JsonArrayState,
};

export function newState(aggregate: Aggregate): AggregateState {
  const { name, distinct } = aggregate;
  if (distinct) return new DistinctState(aggregate, newState({ ...aggregate, distinct: false }));
  return isVariance(name) ? new VarianceState(aggregate) : new STATES[name](aggregate);
}
