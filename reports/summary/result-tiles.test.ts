import { expect, test } from 'vitest';
import { tileRows } from './result-tiles.ts';

const COUNTERS = {
  money: { transfers: 9, verifications: 2 },
  memory: { breaches: { total: 7, duringFaults: 1 } },
  faults: { effective: 3 },
};

test('a tile has a tick only if its row has one, and otherwise keeps the words of the row', () => {
  const { tiles, remarks } = tileRows(
    [
      { name: 'money', verdict: 'valid', lines: ['conserved in 9 transfers'] },
      { name: 'memory', lines: ['7 quota breaches; 2 panicked as expected'] },
      { name: 'faults', lines: ['3 injected', 'clog injected nothing'] },
      { name: 'errors', lines: [] },
      { name: 'not checked', lines: ['leaks'] },
    ],
    COUNTERS,
  );
  expect(tiles.map(({ verdict, value, note }) => [verdict, value, note])).toEqual([
    ['valid', '9 transfers', 'all balances were summed 2 times'],
    [undefined, '7 quota breaches', '2 panicked as expected'],
    [undefined, '3 injected', ''],
  ]);
  expect(remarks.flatMap(({ lines }) => lines)).toEqual(['clog injected nothing', 'leaks']);
});

test.each([
  ['invalid', 'Violated'],
  ['unknown', 'Undecided'],
] as const)('the tile of a row that is %s says so', (verdict, value) => {
  const { tiles } = tileRows([{ name: 'money', verdict, lines: ['9 transfers'] }], COUNTERS);
  expect(tiles).toMatchObject([{ verdict, value }]);
});

test('after a cancelled verification, the tile says that a scan may have given a total', () => {
  const memory = { ...COUNTERS.memory, verification: { total: 2, cancelled: 1 } };
  const rows = [{ name: 'money', verdict: 'valid', lines: ['9 transfers'] }] as const;
  expect(tileRows(rows, { ...COUNTERS, memory }).tiles[0]?.note).toBe(
    'all balances were summed 2 times, by the verification or by a scan',
  );
});
