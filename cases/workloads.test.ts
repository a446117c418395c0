import { describe, expect, test } from 'vitest';
import { drain } from '../runner/run/drain.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { runInMemory } from '../testing/runs/run-in-memory.ts';
import { UNPACED } from '../tools/mutants/mutant-recipe.ts';
import { CASES, type CaseName } from './index.ts';

/** The others have tests in their own folders. */
const names = (Object.keys(CASES) as CaseName[]).filter(
  (name) => name !== 'ledger' && name !== 'generated-sql',
);

/** The causes of all checks that are not valid, by check. */
async function run(name: CaseName, settings: Settings = {}): Promise<Record<string, string>> {
  const short = {
    ...UNPACED,
    runTimeUs: 300_000,
    nemeses: [],
    tidb: 1,
    concurrency: 6,
    ...settings,
  };
  const { result } = await runInMemory(short, drain, undefined, undefined, name);
  const bad = result.checks.filter(({ verdict }) => verdict !== 'valid');
  expect(result.checks.some((check) => check.name.startsWith(`${name}.`))).toBe(true);
  return Object.fromEntries(bad.map((check) => [check.name, check.cause]));
}

const SEEDS_WITHOUT_READS = { sequential: '4', 'long-fork': '201' };

describe('on a correct cluster', () => {
  test.each(names)('%s passes', async (name) => {
    expect(await run(name)).toEqual({});
  });

  test.each(['sequential', 'long-fork'] as const)(
    '%s is decided by its final read',
    async (name) => {
      // With this seed the only client does nothing but write.
      const brief = { concurrency: 1, runTimeUs: 1000, seed: SEEDS_WITHOUT_READS[name] };
      expect(await run(name, brief)).toEqual({});
    },
  );
});

describe('transactions that read rows without a lock and then write them lose updates', () => {
  test('which changes the total of a bank', async () => {
    expect(await run('bank', { readLock: 'none' })).toEqual({
      'bank.balances': expect.stringMatching(
        /^transfer #\d+ overwrote the update of transfer #\d+ .* \(wrong-total: \d+ anomal.*\)$/,
      ),
    });
  });

  test('which shows as a dependency cycle', async () => {
    expect(await run('list-append', { readLock: 'none' })).toEqual({
      'list-append.isolation': expect.stringMatching(/G-single: \d+ anomal/),
    });
  });

  test('but not in optimistic mode, which detects conflicts at commit', async () => {
    const optimistic = { readLock: 'none', txnMode: 'optimistic' } as const;
    expect(await run('bank', optimistic)).toEqual({});
    expect(await run('list-append', optimistic)).toEqual({});
  });
});
