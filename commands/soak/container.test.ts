/** Soaks under the memory limit of a container, which is mocked where Node reports it. */

import { afterEach, expect, test, vi } from 'vitest';
import { freeMemory, usableCores } from '../../runner/run/resources.ts';
import { defaultJobs } from '../../runner/soak/execution/batches.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { resolveSoak } from './resolve-soak.ts';

const GIB = 2 ** 30;

afterEach(() => void vi.restoreAllMocks());

function ledgersIn(limitGib: number, flags: { jobs?: string; rows?: string; scale?: string }) {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(limitGib * GIB);
  return resolveSoak('ledger', { config: false, out: temporaryFolder(), seeds: '1..4', ...flags });
}

const LARGE = { rows: '1500000', scale: '1' };

test.each([
  [0.5, {}, 1],
  [1.5, {}, 1],
  [2, {}, 2],
  [2, LARGE, 1],
])('by default %d GiB with %j have at most %d jobs', async (limit, flags, jobs) => {
  const { folder } = await ledgersIn(limit, flags);
  expect(defaultJobs(folder.plan)).toBe(Math.min(jobs, usableCores()));
});

test.each([{ jobs: '9' }, { jobs: '2', ...LARGE }])(
  'jobs that would be killed as they start are refused: %j',
  async (flags) => {
    await expect(ledgersIn(2, flags)).rejects.toThrow(/^--jobs: .* 2048 MiB .*--jobs=\d$/);
  },
);

test('each job has its share of the limit', () => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(GIB);
  expect(freeMemory(GIB / 8, 4)).toBeLessThanOrEqual(GIB / 8);
});
