import { expect, test } from 'vitest';
import { topologyOf } from '../../../nemesis/faults/targets.ts';
import { type RunOptions, resolveOptions } from '../../../runner/settings/options.ts';
import { jobsFor } from './jobs.ts';

const GIB = 2 ** 30;
const SEARCH = resolveOptions('memory', { target: 'local' }, () => '1');
const ALONE = { place: { kind: 'local' }, nodes: topologyOf({ tidb: 1, tikv: 0, pd: 0 }) } as const;

function jobsOn(cores: number, freeGib: number, given: Partial<RunOptions> = {}, target = ALONE) {
  return jobsFor({ ...SEARCH, ...given }, target, { cores, freeBytes: freeGib * GIB });
}

test.each([
  [2, 20, 4, 2],
  [2, 7, 2, 1],
  [4, 1, 1, 1],
  [64, 256, 8, 1],
])('%i cores and %i GiB give %i jobs with a slowdown of %i', (cores, freeGib, count, slowdown) => {
  expect(jobsOn(cores, freeGib)).toMatchObject({ count, slowdown });
});

test('a higher memory limit for each server leaves room for fewer jobs', () => {
  expect(jobsOn(4, 20, { memory: { serverMemoryLimit: '8GB' } }).count).toBe(2);
});

test('more jobs than fit into memory are started with a warning', () => {
  const { count, notice } = jobsOn(2, 4, { jobs: 3 });
  expect(count).toBe(3);
  expect(notice).toMatch(/^warning: .*3 servers.*memory/);
});

test('a cluster has one job, and the notice says how to get more', () => {
  const cluster = { ...ALONE, nodes: topologyOf({ tidb: 2, tikv: 3, pd: 3 }) };
  const { count, notice } = jobsOn(2, 20, {}, cluster);
  expect(count).toBe(1);
  expect(notice).toMatch(/--jobs.4$/);
});

test('a search under faults has one job, and refuses more', () => {
  const nemeses = ['random_kill'];
  expect(jobsOn(2, 20, { nemeses }).count).toBe(1);
  expect(() => jobsOn(2, 20, { nemeses, jobs: 2 })).toThrow('under faults has one job');
});

test('more jobs than one thread can serve are refused', () => {
  expect(() => jobsOn(64, 256, { jobs: 9 })).toThrow('at most 8');
});
