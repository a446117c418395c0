import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord } from '../../../checker/contract/execution.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import { runBasicSearch } from '../../../testing/runs/basic-search.ts';

const SHORT = { nemeses: [], runTimeUs: 8 * SECOND_US, transfersPerSecond: 5 };

async function searchWith(bug: string, seed: string) {
  const settings = { ...SHORT, seed, bugs: [bug] };
  const { result, ops } = await runBasicSearch(settings);
  const wrong = ops
    .flatMap(({ f, value }) => (f === EXECUTION ? [value as ExecutionRecord] : []))
    .filter((record) => record.result === 'different');
  return {
    nested: wrong.filter(({ operators }) => suspectsAmong(operators).length > 1),
    ruledOut: wrong.flatMap(({ attribution }) => attribution?.ruledOut ?? []),
    signatures: result.contract?.findings.map(({ signature }) => signature),
  };
}

test('a sort that loses rows is blamed among several operators', async () => {
  const { nested, signatures } = await searchWith('mem.sortPartitionLost', '1');
  expect(nested.map(({ attribution }) => attribution?.operators)).toContainEqual(['Sort']);
  expect(signatures).toEqual(['wrong result: missing rows in Sort']);
});

test('a KILL is no trigger if the sort loses rows without it too', async () => {
  const { ruledOut, signatures } = await searchWith('mem.sortPartitionLost', '4');
  expect(ruledOut).toContain('KILL');
  expect(signatures).toEqual(['wrong result: missing rows in Sort']);
});

test('a function is no trigger if the aggregation loses rows without it too', async () => {
  const { ruledOut, signatures } = await searchWith('mem.aggPartitionLost', '2');
  expect(ruledOut).toContain('BIT');
  expect(signatures).toEqual(['wrong result: missing rows in HashAgg']);
});
