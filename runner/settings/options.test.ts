import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import { reportInMemory } from '../../testing/runs/failure-in-memory.ts';
import { decidePlan } from './decide-plan.ts';
import { resolveOptions } from './options.ts';
import { replayCommand } from './replay-command.ts';
import type { Settings } from './settings.ts';
import { SIMULATION } from './simulated-target.ts';

const ledger = (settings: Settings) => resolveOptions('ledger', settings, () => '1');

test('a scale at which no transfer fits is refused with the smallest one that works', async () => {
  expect(() => ledger({ scaleDenominator: 2 * SIMULATION.smallestScale })).toThrow(
    'use --scale=1/16384',
  );
  const brief = { runTimeUs: SECOND_US, concurrency: 2, nemeses: [] };
  const { summary } = await reportInMemory(
    ledger({ ...brief, scaleDenominator: SIMULATION.smallestScale }),
  );
  expect(countersOf(summary).money?.transfers).toBeGreaterThan(0);
});

test('a run leaves an excluded nemesis out of the mix, and its command says so', () => {
  const killsTidb = (settings: Settings): boolean =>
    decidePlan(ledger(settings)).faults.some(
      ({ fault, target }) => fault === 'kill' && target.startsWith('tidb-'),
    );
  const without = { excludedNemeses: ['random_kill'] };
  expect([killsTidb({}), killsTidb(without)]).toEqual([true, false]);
  expect(replayCommand(ledger(without), '')).toContain('--exclude-nemesis=random_kill');
});
