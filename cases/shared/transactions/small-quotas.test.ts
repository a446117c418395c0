import { expect, test } from 'vitest';
import { drain } from '../../../runner/run/drain.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';

async function bank(settings: Settings) {
  const load = { concurrency: 4, transfersPerSecond: 100, runTimeUs: 1_000_000 };
  const small = { ...load, tidb: 1, tikv: 1, pd: 1, nemeses: [], ...settings };
  const { result, verdict } = await runInMemory(small, drain, undefined, undefined, 'bank');
  return { ...verdict, endings: new Set(result.pressure.map(({ outcome }) => outcome)) };
}

test('the quota probe of a transaction case cancels transactions, if it is requested', async () => {
  const { verdict, endings } = await bank({ quotaProbe: 'on' });
  expect(verdict).toBe('valid');
  expect(endings).toContain('cancelled');
  expect((await bank({})).endings.size).toBe(0);
});

test('the panic of an older version fails the run, unless it is expected', async () => {
  const old = { quotaProbe: 'on', profile: 'v6.5.0' } as const;
  expect(await bank(old)).toMatchObject({ verdict: 'invalid', check: 'quota.no-panic' });
  const { verdict, endings } = await bank({ ...old, knownPanic: 'expect' });
  expect(verdict).toBe('valid');
  expect(endings).toContain('panicked');
});
