import { expect, test } from 'vitest';
import { tileRows } from './result-tiles.ts';

test('a tile has the verdict and the words of its row, and other rows are remarks', () => {
  const { tiles, remarks } = tileRows([
    { name: 'money', verdict: 'unknown', lines: ['not fully checked; the run ended early'] },
    { name: 'memory', lines: [], details: ['nothing'] },
    { name: 'faults', lines: ['3 injected', 'clog injected nothing'] },
    { name: 'errors', lines: ['2 that no fault explains'], details: ['5 others'] },
  ]);
  expect(tiles.map(({ verdict, value, note }) => [verdict, value, note])).toEqual([
    ['unknown', 'not fully checked', 'the run ended early'],
    [undefined, '3 injected', 'clog injected nothing'],
  ]);
  expect(remarks).toEqual([{ name: 'errors', lines: ['2 that no fault explains'] }]);
});
