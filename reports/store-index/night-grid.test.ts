import { expect, test } from 'vitest';
import type { IndexedSoak } from '../model/store-index.ts';
import { lastValidNight, nightGrid } from './night-grid.ts';

function soak(startedAt: string, differs: Partial<IndexedSoak> = {}): IndexedSoak {
  const times = { simulatedSeconds: 1, wallSeconds: 1, unsavedSeeds: 0, earlierSoaks: 0 };
  const lists = { outcomes: [], harms: [], failures: [], rows: [], links: {} };
  const texts = { name: startedAt, cause: '', seeds: '1..2', summary: '', folder: '' };
  return { ...times, ...lists, ...texts, startedAt, case: 'ledger', verdict: 'valid', ...differs };
}

const SOAKS = [
  soak('2026-11-04T01:00:00Z', { verdict: 'invalid' }),
  soak('2026-11-03T23:00:00Z'),
  soak('2026-11-03T22:00:00Z', { case: 'all' }),
  soak('2026-11-03T01:00:00Z', { case: 'all', verdict: 'unknown' }),
  soak('2026-11-02T01:00:00Z', { commit: 'abc' }),
];

test('a night that spans midnight is one column, and a cell has its worst verdict', () => {
  const { nights, rows } = nightGrid({ runs: [], soaks: SOAKS });
  expect(nights.map(({ verdict }) => verdict)).toEqual(['valid', 'unknown', 'invalid']);
  expect(rows.map(({ job, cells }) => [job, ...cells.map((cell) => cell?.verdict)])).toEqual([
    ['soak of ledger', 'valid', undefined, 'invalid'],
    ['soak of all cases', undefined, 'unknown', 'valid'],
  ]);
});

test('the last valid night before a failure is not one without a verdict', () => {
  const grid = nightGrid({ runs: [], soaks: SOAKS });
  expect(lastValidNight(grid, '2026-11-04T01:00:00Z')?.commit).toBe('abc');
  expect(lastValidNight(grid, '2026-11-02T01:00:00Z')).toBeUndefined();
});

test('a row names the target of the result that its latest cell shows', () => {
  const soaks = [
    soak('2026-11-04T02:00:00Z', { tested: 'v8.5.0' }),
    soak('2026-11-04T01:00:00Z', { tested: 'v5.5.0', verdict: 'invalid' }),
  ];
  expect(nightGrid({ runs: [], soaks }).rows).toMatchObject([{ tested: 'v5.5.0' }]);
});
