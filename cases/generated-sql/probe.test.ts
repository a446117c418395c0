import { expect, test } from 'vitest';
import { COMBINATIONS, SQL_OPERATOR_NAMES } from '../../checker/generated-sql/combinations.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { Choices } from './generate/choices.ts';
import { OperationGenerator } from './generate/operations.ts';
import { operandOf, type Part } from './generate/probes/operand.ts';
import { NARROW, PROBED_TABLE, randomTables } from './generate/schema.ts';
import { Statement } from './generate/scope.ts';
import { Judge } from './judge.ts';
import type { Table } from './model/tables.ts';
import { whole } from './model/values.ts';
import { combinationsOf, edgeCasesOf } from './probe.ts';
import { Transcript } from './transcript.ts';

const SERVER = {
  dialect: 'tidb',
  savepoints: true,
  collations: true,
  isOptimistic: false,
  limitsMemory: false,
} as const;

test('probes can reach every combination, and their results agree with the model', async () => {
  const sql = new SimulatedSql();
  const connection = await sql.connect();
  const session = { id: 1, execute: (text: string) => sql.execute(connection, text), close() {} };
  const choices = new Choices(new Rng('1', 'probes'));
  const missed = new Set(COMBINATIONS);
  for (let round = 0; round < 12 && missed.size > 0; round++) {
    const generator = new OperationGenerator(choices, SERVER, 4);
    const judge = new Judge(SERVER);
    const transcript = new Transcript(session, `round${round}_`);
    for (const step of generator.first().steps) await judge.run(step, transcript);
    for (const _ of SQL_OPERATOR_NAMES) {
      const { steps } = generator.probe(judge.committed);
      const operator = steps.flatMap((step) => ('probe' in step && step.probe?.operator) || [])[0];
      if (![...missed].some((name) => name.startsWith(operator as string))) continue;
      for (const step of steps) await judge.run(step, transcript);
    }
    for (const name of transcript.record(undefined).met ?? []) missed.delete(name);
  }
  expect(missed).toEqual(new Set());
});

test('an edge case counts only if the rows had it, and the other input had rows', () => {
  const choices = new Choices(new Rng('1', 'edges'));
  const table = randomTables(choices, true)[PROBED_TABLE] as Table;
  const edgesOf = (keys: (bigint | null)[], left: Part, right: Part): string[] => {
    const statement = new Statement(choices, [table], NARROW, 'tidb');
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
