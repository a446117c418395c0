import { expect, onTestFinished, test } from 'vitest';
import { slowOrDown } from './health-checks.ts';
import { HealthProbe } from './health-probe.ts';

const POLLING = { timeout: 20_000, interval: 5 };

test('a TiDB that waits for its stores has no outage until it stops responding', async () => {
  const failures = new Set<string>();
  const check = (failure: string) => ({
    async run(): Promise<void> {
      if (failures.has(failure)) throw new Error(failure);
    },
  });
  const probe = new HealthProbe('tidb-0', slowOrDown(check('timeout'), check('refused')), 1);
  onTestFinished(() => probe.stop());
  await probe.becomesHealthy(POLLING.timeout);
  failures.add('timeout');
  await expect.poll(() => probe.isHealthy, POLLING).toBe(false);
  expect(probe.downtimes).toEqual([]);
  failures.add('refused');
  await expect.poll(() => probe.downtimes, POLLING).toMatchObject([{ why: 'refused' }]);
});
