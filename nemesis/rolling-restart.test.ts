import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { compose } from '../checker/checker.ts';
import { UNWATCHED } from '../runner/phases/input-and-result.ts';
import { runPhases } from '../runner/phases/run-phases.ts';
import { drain } from '../runner/run/drain.ts';
import { resolveOptions } from '../runner/settings/options.ts';
import { assemble } from '../runner/simulation/assemble.ts';
import type { PlannedFault } from './faults/fault.ts';

const SETTINGS = { nemeses: ['rolling_restart'], tidb: 2, tikv: 3, pd: 3, transfersPerSecond: 2 };

async function restartFor(runTimeUs: number, pd = 3) {
  const options = resolveOptions('bank', { ...SETTINGS, pd, runTimeUs }, () => '1');
  const input = assemble(options, UNWATCHED, drain);
  const { checks, faults } = await runPhases(input);
  expect(compose(checks)).toMatchObject({ verdict: 'valid', cause: '' });
  expect(input.cluster.pdControl.schedulers()?.join()).not.toContain('evict');
  return faults;
}

test('a rolling restart evicts and restarts one node at a time, in the order of TiUP', async () => {
  const faults = await restartFor(120 * SECOND_US);
  const order = 'pd-1 pd-2 pd-0 tikv-0 tikv-1 tikv-2 tidb-0 tidb-1';
  expect(faults.flatMap(({ hit, tookEffect }) => (tookEffect ? hit : [])).join(' ')).toBe(order);
  expect(faults.filter(({ atUs }, i) => atUs < (faults[i - 1]?.untilUs ?? 0))).toEqual([]);
  const evicted = faults.filter(({ effect }) => effect.startsWith('evicted'));
  expect(evicted.map(({ hit }) => hit).join(' ')).toMatch(/^pd-0 tikv-/);
});

test('a run that ends midway completes the current restart, and omits the others', async () => {
  const faults = await restartFor(10 * SECOND_US, 1);
  expect(faults[1]).toMatchObject({ hit: 'tikv-0', tookEffect: true, healed: true });
  expect(faults.at(-1)).toMatchObject({ tookEffect: false, crowdedOut: true });
});

test('a PD member that resumes with an expired lease is not taken for the leader', async () => {
  const runTimeUs = 60 * SECOND_US;
  const common = { nemesis: 'test', parameters: {} };
  // The pause begins after the member has saved its window, and before it learns of that.
  const duringElection = { after: { event: 'pd-leader', nth: 1 }, atUs: 279 } as const;
  const faults: PlannedFault[] = [
    { ...common, fault: 'restart', target: 'pd-leader', atUs: SECOND_US, untilUs: 2 * SECOND_US },
    { ...common, ...duringElection, fault: 'pause', target: 'there', untilUs: 40 * SECOND_US },
  ];
  const options = resolveOptions('bank', { ...SETTINGS, runTimeUs }, () => '1');
  const input = assemble({ ...options, plan: { faults } }, UNWATCHED, drain);
  const result = await runPhases(input);
  expect(result.faults.map(({ tookEffect }) => tookEffect)).toEqual([true, true]);
  expect(input.cluster.pdLeader()).toBeDefined();
  expect(compose(result.checks)).toMatchObject({ verdict: 'valid', cause: '' });
});
