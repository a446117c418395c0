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

test('a reset that is followed by a refused connection is an exit', async () => {
  const probe = new HealthProbe('pd-0', { async run() {} }, 1);
  await probe.becomesHealthy(POLLING.timeout);
  probe.stop();
  probe.markDown('read ECONNRESET');
  probe.markDown('connect ECONNREFUSED');
  expect(probe.downtimes).toMatchObject([{ why: 'connect ECONNREFUSED' }]);
});
