import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { firstNewSeed } from './new-seeds.ts';
import { resolveSoak } from './resolve-soak.ts';

test('outside CI, two soaks start from different seeds of at most eight digits', () => {
  const firsts = Array.from({ length: 5 }, () => firstNewSeed(false, {}));
  expect(new Set(firsts).size).toBeGreaterThan(1);
  expect(Math.max(...firsts)).toBeLessThan(1e8);
});

test.each(['GITHUB_RUN_NUMBER', 'CI_PIPELINE_IID', 'BUILD_NUMBER'])(
  'the jobs of one build agree on their seeds by %s, and the next build has others',
  (name) => {
    const firsts = [true, false].map((isShard) => firstNewSeed(isShard, { [name]: '41' }));
    expect(firsts).toEqual([41_000_000, 41_000_000]);
    expect(firstNewSeed(false, { [name]: '42' })).toBe(42_000_000);
  },
);

test('shards outside CI agree on their seeds', () => {
  expect(firstNewSeed(true, {})).toBe(firstNewSeed(true, {}));
});

test('a soak without --seeds prints the command that repeats it', async ({ onTestFinished }) => {
  vi.stubEnv('GITHUB_RUN_NUMBER', '7');
  onTestFinished(() => void vi.unstubAllEnvs());
  const flags = { config: false, out: temporaryFolder(), concurrency: '3' } as const;
  const { seeds, repeat } = await resolveSoak('bank', flags);
  expect(seeds[0]).toBe('7000000');
  expect(repeat).toBe(
    'npx wavetank soak bank --no-config --seeds=7000000..7000099 --concurrency=3',
  );
});
