import { expect, test } from 'vitest';
import { cpuQuota, fileCacheBytes, type ReadFile } from './cgroup.ts';

/** The keys of `files` are relative to the mount of the control groups. */
function system(groups: string, files: Record<string, string>): ReadFile {
  return (path) =>
    path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')];
}

const V1 = '5:cpuset:/other\n4:cpu,cpuacct:/docker/1f\n3:memory:/docker/1f\n0::/\n';
const PERIOD = { 'cpu/cpu.cfs_period_us': '100000\n' };

test.each([
  ['a container in v2', '0::/\n', { 'cpu.max': '150000 100000\n' }, 1.5],
  ['no quota in v2', '0::/\n', { 'cpu.max': 'max 100000\n' }, Infinity],
  [
    'a stricter group above its own',
    '0::/ci/job\n',
    { 'ci/job/cpu.max': '400000 100000\n', 'ci/cpu.max': '50000 100000\n' },
    0.5,
  ],
  ['a container in v1', V1, { ...PERIOD, 'cpu/cpu.cfs_quota_us': '200000\n' }, 2],
  ['no quota in v1', V1, { ...PERIOD, 'cpu/cpu.cfs_quota_us': '-1\n' }, Infinity],
  ['no control groups', '', {}, Infinity],
])('the CPU quota is read for %s', (_, groups, files, cores) => {
  expect(cpuQuota(system(groups, files))).toBe(cores);
});

test('the file cache is that of its own group, without shared memory', () => {
  const stat = 'anon 900\nfile 75\nshmem 40\ninactive_file 30\nactive_file 5\n';
  const above = { 'memory.stat': 'active_file 999\n' };
  expect(fileCacheBytes(system('0::/job\n', { ...above, 'job/memory.stat': stat }))).toBe(35);
  const inV1 = 'cache 75\ninactive_file 30\nactive_file 5\ntotal_inactive_file 30\n';
  expect(fileCacheBytes(system(V1, { 'memory/memory.stat': inV1 }))).toBe(35);
  expect(fileCacheBytes(() => undefined)).toBe(0);
});
