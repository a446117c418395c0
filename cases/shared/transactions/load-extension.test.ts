import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { drain } from '../../../runner/run/drain.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';

test('a bank whose transfers all fail in an outage goes on until one succeeds', async () => {
  const outage = { nemesis: 'outage', fault: 'kill', target: 'tikv-0', parameters: {} } as const;
  const plan = { faults: [{ ...outage, atUs: 0, untilUs: 100 * SECOND_US }] };
  const settings = { tidb: 1, tikv: 1, pd: 1, concurrency: 1, runTimeUs: 100 * SECOND_US };
  for (const seed of ['1', '2', '3', '4']) {
    const { verdict } = await runInMemory({ ...settings, seed }, drain, plan, undefined, 'bank');
    expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  }
});
