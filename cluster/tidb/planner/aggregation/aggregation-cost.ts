/**
 * Costs of hashing and streaming: TiDB considers both for every aggregation, and the cheaper plan
 * wins. Sources: TiDB `plan_cost_ver2.go` (from v6.5), `planner/core/task.go` (before).
 */
import type { Aggregate } from '../../executor/aggregate/aggregate.ts';
import { STORE_CONCURRENCY, sendingCost } from '../reading/estimate.ts';

export interface CostSettings {
  /** `tidb_cost_model_version`. */
  readonly model: 1 | 2;
  /** Number of HashAgg workers. */
  readonly concurrency: number;
}

/** One of the two stages of an aggregation: in the stores, or at the root. */
export interface AggregationStage {
  readonly rows: number;
  readonly groups: number;
  readonly aggregates: readonly Pick<Aggregate, 'name' | 'distinct'>[];
  /** Keys in the output, each of which costs a FIRST_ROW. */
  readonly keptKeys: number;
  readonly keys: number;
  /** Size of an output row. */
  readonly rowBytes: number;
  readonly inStores: boolean;
}

/** Cost of one operation on one row, ns. */
const CPU_FACTOR = 49.9;
const MEMORY_FACTOR = 0.2;
/** Startup cost of a HashAgg's workers, in row operations. */
const START_STEPS = 30;
/** Cost of evaluating a plain column, in row operations. */
const COLUMN_STEPS = 0.01;

/** Whether hashing is cheaper than streaming over all stages, even for sorted input. */
export function prefersHash(stages: readonly AggregationStage[], settings: CostSettings): boolean {
  const costs = settings.model === 2 ? costsOfModel2 : costsOfModel1;
  let difference = 0;
  for (const stage of stages) {
    const { hash, stream } = costs(stage, settings.concurrency);
    difference += (hash - stream) / (stage.inStores ? STORE_CONCURRENCY : 1);
  }
  return difference < 0;
}

/** A hash aggregation in two stages, and the same one at the root alone. */
interface HashPlans extends Readonly<Record<'stores' | 'root' | 'alone', AggregationStage>> {
  readonly scannedRowBytes: number;
}

/** Whether the stores should aggregate first. With cost model 1 they always do. */
export function prefersPushing(plans: HashPlans, { model, concurrency }: CostSettings): boolean {
  if (model === 1) return true;
  const { stores, root, alone, scannedRowBytes } = plans;
  const hashCost = (stage: AggregationStage): number => costsOfModel2(stage, concurrency).hash;
  const ofStores = hashCost(stores) / STORE_CONCURRENCY;
  const pushed = ofStores + sendingCost(stores.groups, stores.rowBytes) + hashCost(root);
  return pushed <= sendingCost(alone.rows, scannedRowBytes) + hashCost(alone);
}

function costsOfModel2(stage: AggregationStage, concurrency: number) {
  const { rows, groups, keys, rowBytes } = stage;
  const functions = stage.aggregates.length + stage.keptKeys;
  const own = CPU_FACTOR * rows * (functions + COLUMN_STEPS * keys);
  const table = CPU_FACTOR * (keys + 1) * (rows + groups) + MEMORY_FACTOR * rowBytes * groups;
  return { stream: own, hash: CPU_FACTOR * START_STEPS + (own + table) / concurrency };
}

const ROW_FACTOR = 3;
const WORKER_FACTOR = 3;
const GROUP_FACTOR = 0.001;
const FIRST_ROW_WEIGHT = 0.1;

function costsOfModel1(stage: AggregationStage, concurrency: number) {
  const { rows, groups, aggregates, keptKeys, inStores } = stage;
  const weight = aggregates.reduce((sum, { name }) => sum + (name === 'AVG' ? 2 : 1), 0);
  const own = ROW_FACTOR * rows * (weight + FIRST_ROW_WEIGHT * keptKeys);
  const held = GROUP_FACTOR * groups * (aggregates.length + keptKeys);
  const serial = inStores || concurrency === 1 || aggregates.some(({ distinct }) => distinct);
  if (serial) return { stream: own, hash: own + held };
  const workers = WORKER_FACTOR * (2 * concurrency + 1);
  return { stream: own, hash: own / concurrency + workers + held };
}
