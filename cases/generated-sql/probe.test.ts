import { expect, test } from 'vitest';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import { operandOf, type RowSubset } from './generate/probes/operand.ts';
import { NARROW, PROBED_TABLE, randomTables } from './generate/schema.ts';
import { StatementState } from './generate/scope.ts';
import type { Table } from './model/tables.ts';
import { whole } from './model/values.ts';
import { combinationsOf, edgeCasesOf } from './probe.ts';

test('an edge case counts only if the rows had it, and the other input had rows', () => {
  const choices = new Choices(new Rng('1', 'edges'));
  const table = randomTables(choices, true)[PROBED_TABLE] as Table;
  const edgesOf = (keys: (bigint | null)[], left: RowSubset, right: RowSubset): string[] => {
    const statement = new StatementState(choices, [table], NARROW, 'tidb');
    const inputs = [left, right].map((part) => operandOf(statement, table, part).keys);
    const rows = keys.map((key, id) => [whole(id), key]);
    return edgeCasesOf({ operator: 'IN', inputs }, new Map([[table.name, { table, rows }]]), false);
  };
  expect(edgesOf([1n, 2n], 'most', 'most')).toEqual([]);
  expect(edgesOf([null, null, 1n], 'most', 'known keys')).toEqual(['NULL on the left']);
  expect(edgesOf([null, 1n, 1n], 'most', 'none')).toEqual(['empty on the right']);
  expect(edgesOf([], 'most', 'most')).toEqual([]);
});

test('an algorithm counts only if it is in the root task of the plan', () => {
  const plan = 'StreamAgg,1.00,root,,\n└─TableReader,1.00,root,,\n  └─HashAgg,1.00,cop[tikv],,';
  const met = combinationsOf({ operator: 'GROUP BY', inputs: [] }, ['NULL'], plan);
  expect(met).toEqual(['GROUP BY by StreamAgg: NULL']);
});
