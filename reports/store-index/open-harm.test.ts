import { expect, test } from 'vitest';
import type { Harm } from '../../rules/harm.ts';
import type { IndexedSoak } from '../model/store-index.ts';
import { type LatestResults, latestOf } from './latest.ts';
import { nightGrid } from './night-grid.ts';
import { openHarmOf } from './open-harm.ts';

type Night = readonly [passed: string, harm?: Harm | undefined, differs?: Partial<IndexedSoak>];

function storeOf(nights: readonly Night[]) {
  const soaks = nights.map(
    ([passedSeeds, harm, differs], at): IndexedSoak => ({
      ...{ name: `night-${at}`, startedAt: `2027-01-0${at + 1}T02:00:00Z`, case: 'ledger' },
      ...{ tested: 'v8.5.0', settings: 'same', passedSeeds, failedSeeds: harm ? '5' : '' },
      ...{ seeds: '1..', outcomes: [['valid', 8]], verdict: harm ? 'invalid' : 'valid', cause: '' },
      harms: harm ? [{ harm, rule: 'r', rules: ['r'], cause: '', seed: '5', count: 1 }] : [],
      ...{ simulatedSeconds: 1, wallSeconds: 1, unsavedSeeds: 0, failures: [], earlierSoaks: 0 },
      ...{ links: {}, rows: [], summary: '', folder: '' },
      ...differs,
    }),
  );
  return { runs: [], soaks: soaks.reverse() };
}

test.each<[string, Night, string | undefined]>([
  ['passes with other seeds', ['9..16'], 'corrupt data'],
  ['has a lesser harm with other seeds', ['9..16', 'leak'], 'corrupt data'],
  ['ends before that seed', ['1..4'], 'corrupt data'],
  ['is a shard without that seed', ['2..16/2'], 'corrupt data'],
  [
    'passes that seed with other settings',
    ['1..8', undefined, { settings: 'other' }],
    'corrupt data',
  ],
  ['passes that seed', ['3..7/2,20..21'], undefined],
  ['has a worse harm', ['9..16', 'lost data'], undefined],
])('after corrupt data in seed 5, a night that %s', (_, night, shown) => {
  const store = storeOf([['1..4,6..8', 'corrupt data'], night]);
  const open = openHarmOf(store, nightGrid(store), latestOf(store) as LatestResults);
  expect(open?.harm.harm).toBe(shown);
});

test('the night on which the target changed is marked', () => {
  const store = storeOf([
    ['1'],
    ['2'],
    ['3', 'leak', { tested: 'v6.5.0' }],
    ['4', 'leak', { tested: 'v6.5.0' }],
  ]);
  expect(nightGrid(store).rows.map(({ changes }) => changes)).toEqual([[2]]);
});
