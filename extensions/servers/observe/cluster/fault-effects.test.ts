import { expect, test } from 'vitest';
import { rangeOfTable } from '../../connect/case-tables.ts';
import { sampleFault } from '../../fault/fault-support.ts';
import { recordedRegions } from '../../testing/recordings.ts';
import { effectOnRegions } from './fault-effects.ts';
import { WorkloadRegions } from './workload-regions.ts';

const STORES = new Map([
  ['tikv-0', 1],
  ['tikv-1', 4],
  ['tikv-2', 5],
  ['tikv-3', 6],
  ['tikv-4', 99],
]);

/** A fault that begins at the first recorded view, and ends after the last. */
function outcomeOf(hit: string, first: string, ...later: string[]) {
  const regions = new WorkloadRegions();
  regions.update(recordedRegions(first));
  const planned = sampleFault(STORES.has(hit) ? 'kill' : 'scheduler', hit);
  const { effect, whyIdle } = effectOnRegions(planned, hit, regions, STORES);
  for (const name of later) regions.update(recordedRegions(name));
  return { effect: effect?.(), whyIdle: whyIdle?.() };
}

test("a table's range has its 13 regions, and none of the system's", () => {
  const [start, end] = rangeOfTable(120n);
  const own = recordedRegions('regions/key').filter(
    ({ start_key: from = '', end_key: until }) => from < end && (!until || until > start),
  );
  // As SHOW TABLE REGIONS listed them.
  expect(own.map(({ id }) => id)).toEqual([31, 35, 39, 43, 1144, 50, 58, 62, 66, 1042, 17, 25, 7]);
});

test('a scheduler takes effect only by the change that it is there to cause', () => {
  const during = (name: string) =>
    outcomeOf(`${name}-scheduler`, 'regions/key', 'regions, shuffled');
  const acted = { effect: '3 leader changes, 2 peer moves, 0 merges, 0 splits' };
  expect([during('shuffle-leader'), during('shuffle-region')]).toEqual([acted, acted]);
  expect(during('random-merge').whyIdle).toContain('no merge was seen');
});

test('a scheduler is idle if the regions stay as they are, or cannot be seen', () => {
  const name = 'shuffle-leader-scheduler';
  expect(outcomeOf(name, 'regions/key', 'regions/key').whyIdle).toContain('no leader change');
  expect(outcomeOf(name, 'regions/key').whyIdle).toContain('PD did not show');
});

test('a kill counts the voters and leaders of its store, and is idle without any', () => {
  expect(outcomeOf('tikv-2', 'regions/key')).toEqual({
    effect: "it had 5 of the workload's 15 regions, and led 1",
  });
  expect(outcomeOf('tikv-4', 'regions/key').whyIdle).toContain('no region of the workload');
});

test('a region that its neighbour has absorbed is a merge, and the reverse is a split', () => {
  const [before, after] = ['regions, before a merge', 'regions, after a merge'];
  expect(outcomeOf('random-merge-scheduler', before, after)).toEqual({
    effect: expect.stringContaining('1 merge, 0 splits'),
  });
  expect(outcomeOf('random-merge-scheduler', after, before).effect).toContain('0 merges, 1 split');
});
