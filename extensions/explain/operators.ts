/** The memory of the operators of a plan, from the slow-query log or from EXPLAIN ANALYZE. */

import { uncompress } from 'snappyjs';
import { ifPossible } from '../../base/if-possible.ts';
import { parseTidbSize } from '../../base/size.ts';
import { bytes } from '../../reports/wording/wording.ts';

/** Sizes are in bytes. */
export interface Operator {
  /** As in `HashAgg_12`. */
  readonly id: string;
  readonly memory: number;
  readonly disk: number;
}

const MAX_PLAN_BYTES = 16 * 2 ** 20;
const SHOWN = 3;

/** The operators that track memory, by their numbers. Source: TiDB `util/plancodec/id.go`. */
const NAMES: Readonly<Record<string, string>> = {
  1: 'Selection',
  3: 'Projection',
  5: 'StreamAgg',
  6: 'HashAgg',
  11: 'MemTableScan',
  12: 'UnionScan',
  14: 'Sort',
  15: 'TopN',
  17: 'HashJoin',
  18: 'MergeJoin',
  19: 'IndexJoin',
  20: 'IndexMergeJoin',
  21: 'IndexHashJoin',
  22: 'Apply',
  27: 'Insert',
  28: 'Update',
  29: 'Delete',
  30: 'IndexLookUp',
  31: 'TableReader',
  32: 'IndexReader',
  33: 'Window',
  35: 'IndexMerge',
  41: 'LoadData',
  50: 'CTEFullScan',
  51: 'CTE',
  54: 'Shuffle',
};

export function operatorOf(id: string, memory = '', disk = ''): Operator {
  return { id, memory: parseTidbSize(memory) ?? 0, disk: parseTidbSize(disk) ?? 0 };
}

/** Those that held the most, the largest first. */
export function largestOf(operators: readonly Operator[]): Operator[] {
  return operators
    .filter(({ memory, disk }) => memory + disk > 0)
    .sort((a, b) => b.memory - a.memory)
    .slice(0, SHOWN);
}

/** Empty if the plan is damaged, or has no runtime statistics. */
export function largestInSlowLog(field: string): Operator[] {
  const [, encoded = ''] = /^tidb_decode_plan\('([^']*)/.exec(field) ?? [];
  const block = Buffer.from(encoded, 'base64');
  const plan = ifPossible(() => Buffer.from(uncompress(block, MAX_PLAN_BYTES)).toString()) ?? '';
  const operators = plan.split('\n').map((line) => {
    // Between them are the task, the estimate, the operator's details, its rows and its times.
    const [, id = '', , , , , , memory, disk] = line.split('\t');
    const named = id.replace(/^\d+/, (number) => NAMES[number] ?? `Operator${number}`);
    return operatorOf(named, memory, disk);
  });
  return largestOf(operators);
}

export function describeOperators(largest: readonly Operator[]): string {
  const describe = ({ id, memory, disk }: Operator): string =>
    `${id} held ${bytes(memory)}${disk > 0 ? ` and spilled ${bytes(disk)}` : ''}`;
  return largest.map(describe).join('; ');
}
