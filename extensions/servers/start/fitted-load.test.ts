import { expect, test } from 'vitest';
import { type RunOptions, resolveOptions } from '../../../runner/settings/options.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { fittedLoad, needsFitting } from './fitted-load.ts';
import type { ClusterCapacity } from './measure-capacity.ts';

const SMALL: ClusterCapacity = { insertedRows: 1000, verifiedRows: 20_000, transfers: 40 };
const LARGE: ClusterCapacity = { insertedRows: 30_000, verifiedRows: 2e6, transfers: 3000 };

function optionsOf(settings: Settings = {}): RunOptions {
  return resolveOptions('ledger', { target: 'local', runTimeUs: 600e6, ...settings }, () => '1');
}

test('a faster cluster gets more of everything, up to the clients of the issue', () => {
  const [small, large] = [fittedLoad(SMALL, optionsOf()), fittedLoad(LARGE, optionsOf())];
  expect(small.transfersPerSecond).toBeLessThan(SMALL.transfers / 2);
  expect(small.concurrency).toBeLessThan(50);
  expect(large.accounts).toBeGreaterThan(10 * small.accounts);
  expect(large).toMatchObject({ concurrency: 200, transfersPerSecond: 500 });
});

test('a long run gets a lower rate, so that its table can still be verified at the end', () => {
  const { transfersPerSecond } = fittedLoad(SMALL, optionsOf({ runTimeUs: 86_400e6 }));
  expect(transfersPerSecond).toBe(1);
});

test.each<[Settings, boolean]>([
  [{}, true],
  [{ accounts: 100 }, true],
  [{ accounts: 100, concurrency: 2, transfersPerSecond: 1 }, false],
  [{ scaleDenominator: 64 }, false],
  [{ preset: 'hot' }, false],
  [{ target: 'sim' }, false],
])('with %j, it is %s that the cluster is measured', (settings, isMeasured) => {
  expect(needsFitting(optionsOf(settings))).toBe(isMeasured);
});
