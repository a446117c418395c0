import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { drain } from '../../../runner/run/drain.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';

test('a TiDB node that keeps asking a former PD leader is reported between faults', async () => {
  const runTimeUs = 600 * SECOND_US;
  const bugs = ['tso.unavailableAfterLeaderChange'];
  const settings = { runTimeUs, bugs, accounts: 100, concurrency: 4 };
  const pause = { nemesis: 'test', fault: 'pause', target: 'pd-leader', parameters: {} } as const;
  const faults = [{ ...pause, atUs: SECOND_US, untilUs: 15 * SECOND_US }];
  const { checks } = (await runInMemory(settings, drain, { faults })).result;
  const check = checks.find(({ name }) => name === 'liveness.pd');
  expect(check).toMatchObject({ rule: 'liveness.pd.discovery', evidence: { component: 'pd' } });
  expect(check?.atUs).toBeLessThan(runTimeUs);
});
