/** Costs of the join algorithms in cost model 2 (from v6.5). Source: TiDB `plan_cost_ver2.go`. */

import type { Plan } from '../../executor/plan.ts';
import { typicalRowWidth } from '../reading/estimate.ts';

/** Cost of one operation on one row, ns; `MEMORY_FACTOR` is that of holding one byte. */
const CPU_FACTOR = 49.9;
const MEMORY_FACTOR = 0.2;
const START = 30 * CPU_FACTOR;
/** Row operations per outer row of an index join. */
const TASK_STEPS = 10;
/** Batching divides the cost of the inner lookups by this factor. */
const BATCH_RATIO = 6;

/** Cost of a plan including its inputs. */
export function planCost(plan: Plan): number {
  return plan.inputs.reduce((sum, input) => sum + planCost(input), plan.cost);
}

/** Cost of a hash join excluding its inputs. */
export function hashJoinCost(left: Plan, right: Plan, keys: number, workers: number): number {
  const [build, probe] = left.estimate < right.estimate ? [left, right] : [right, left];
  const probing = CPU_FACTOR * (keys + 1) * probe.estimate;
  return START + tableCost(build.estimate, build, keys) + probing / workers;
}

function tableCost(rows: number, { types }: Plan, keys: number): number {
  return rows * (CPU_FACTOR * (keys + 1) + MEMORY_FACTOR * typicalRowWidth(types));
}

/**
 * Cost of an index join including its inputs, and which side it should hash.
 *
 * @param inner the plan that reads the matches of one outer row
 */
export function lookUpJoinCost(outer: Plan, inner: Plan, keys: number, workers: number) {
  const { estimate: rows } = outer;
  const ofOuter = tableCost(rows, outer, keys);
  const ofInner = tableCost(rows * inner.estimate, inner, keys);
  const probing = (planCost(inner) * rows) / BATCH_RATIO;
  const own = START + CPU_FACTOR * TASK_STEPS * rows;
  const table = Math.min(ofOuter, ofInner);
  return {
    cost: planCost(outer) + own + (probing + table) / workers,
    hashesOuter: ofOuter < ofInner,
  };
}
