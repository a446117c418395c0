import { expect, test } from 'vitest';
import type { Harm } from '../../rules/harm.ts';
import type { IndexedSoak } from '../model/store-index.ts';
import { type LatestResults, latestOf } from './latest.ts';
import { nightGrid } from './night-grid.ts';
import { openHarmOf } from './open-harm.ts';

type Night = readonly [seeds: string, done: number, harm?: Harm, tested?: string];

function storeOf(nights: readonly Night[]) {
  const soaks = nights.map(
    ([seeds, done, harm, tested = 'v8.5.0'], at): IndexedSoak => ({
      ...{ name: `night-${at}`, startedAt: `2027-01-0${at + 1}T02:00:00Z`, case: 'ledger', tested },
      ...{ seeds, outcomes: [['valid', done]], verdict: harm ? 'invalid' : 'valid', cause: '' },
      harms: harm ? [{ harm, rule: 'r', rules: ['r'], cause: '', seed: '5', count: 1 }] : [],
      ...{ simulatedSeconds: 1, wallSeconds: 1, unsavedSeeds: 0, failures: [], earlierSoaks: 0 },
      ...{ links: {}, rows: [], summary: '', folder: '' },
    }),
  );
  return { runs: [], soaks: soaks.reverse() };
}

test.each<[string, Night, string | undefined]>([
  ['passes with other seeds', ['9..16', 8], 'corrupt data'],
  ['has a lesser harm with other seeds', ['9..16', 8, 'leak'], 'corrupt data'],
  ['ends before that seed', ['1..8', 4], 'corrupt data'],
  ['passes that seed', ['20..21,3..', 5], undefined],
  ['has a worse harm', ['9..16', 8, 'lost data'], undefined],
])('after corrupt data in seed 5, a night that %s', (_, night, shown) => {
  const store = storeOf([['1..8', 8, 'corrupt data'], night]);
  const open = openHarmOf(store, nightGrid(store), latestOf(store) as LatestResults);
  expect(open?.harm.harm).toBe(shown);
});

test('the night on which the target changed is marked', () => {
  const store = storeOf([
    ['1', 1],
    ['2', 1],
    ['3', 1, 'leak', 'v6.5.0'],
    ['4', 1, 'leak', 'v6.5.0'],
  ]);
  expect(nightGrid(store).rows.map(({ changes }) => changes)).toEqual([[2]]);
});
