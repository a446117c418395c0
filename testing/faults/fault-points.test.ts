/** Fault points and rare paths, from the plan to the summary of a run. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { FAULT_POINT_NAMES, FAULT_POINTS } from '../../cluster/shared/fault-points.ts';
import { RARE_PATH_NAMES } from '../../cluster/shared/rare-paths.ts';
import { topologyOf } from '../../nemesis/faults/targets.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { planProblems } from '../../nemesis/plan/plan-problems.ts';
import { drain } from '../../runner/run/drain.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { readPlan } from '../../runner/settings/plan-file.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../runs/run-in-memory.ts';

const RUN_US = 4 * SECOND_US;
const TOPOLOGY = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
const LOAD: Settings = { accounts: 8, concurrency: 6, transfersPerSecond: 30, runTimeUs: RUN_US };

function planOf(seed: number, settings: Settings): FaultPlan {
  return decidePlan(resolveOptions('ledger', settings, () => String(seed)));
}

test('every fault point and every rare path has a place in the code', () => {
  const folder = join(import.meta.dirname, '../..', 'cluster');
  const source = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test|fault-points|rare-paths)\.ts$/.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'))
    .join('');
  // The point of a message is found by the type of the message.
  const names = [...FAULT_POINT_NAMES, ...RARE_PATH_NAMES].map((name) => name.split('.', 2));
  expect(names.filter((parts) => !source.includes(`'${parts.join('.')}'`))).toEqual([]);
  // Both are counted by name.
  expect(RARE_PATH_NAMES.filter((name) => name in FAULT_POINTS)).toEqual([]);
});

describe('the nemesis fault_points', () => {
  test('uses every point within 100 seeds, a minority of them at a time, in valid plans', () => {
    const settings = { nemeses: ['fault_points'], runTimeUs: RUN_US };
    const plans = Array.from({ length: 100 }, (_, seed) => planOf(seed, settings));
    const used = plans.flatMap(({ faults }) => faults.map(({ target }) => target));
    expect(new Set(used)).toEqual(new Set(FAULT_POINT_NAMES));
    expect(used.length / plans.length).toBeLessThan(FAULT_POINT_NAMES.length / 3);
    expect(plans.flatMap((plan) => planProblems(plan, TOPOLOGY, RUN_US))).toEqual([]);
  });

  test('takes no turn from the other nemeses', () => {
    const { faults } = planOf(1, { nemeses: ['fault_points', 'random_kill', 'pause'] });
    const others = faults.filter(({ fault }) => fault !== 'point');
    expect(others).toEqual(planOf(1, { nemeses: ['random_kill', 'pause'] }).faults);
    expect(others.length).toBeLessThan(faults.length);
  });
});

describe('a fault point in a plan file', () => {
  const read = (target: string, parameters: string): FaultPlan => {
    const fault = `{ at: 0s, until: 1s, fault: point, target: ${target}, parameters: ${parameters} }`;
    return readPlan('plan.yaml', `faults: [${fault}]`, TOPOLOGY, RUN_US);
  };

  test.each([
    [
      'txn.nothing',
      '{ percent: 5 }',
      'no fault point "txn.nothing": see: npx wavetank list points',
    ],
    ['txn.commit.delay', '{ percent: 5 }', 'txn.commit.delay needs delayUs'],
    ['txn.tiny-batch', '{ percent: 5, delayUs: 1s }', 'txn.tiny-batch has no delay'],
  ])('is refused as %s with %s', (target, parameters, message) => {
    expect(() => read(target, parameters)).toThrow(message);
  });
});

test('a run with all points on is valid, repeatable, and counts what it reached', async () => {
  const faults = FAULT_POINT_NAMES.map((target) => {
    const { percent, delayUs } = FAULT_POINTS[target];
    const parameters = { percent: Math.ceil(percent / 8), ...(delayUs && { delayUs: 20_000 }) };
    const fault = 'point' as const;
    return { nemesis: 'hand', fault, target, parameters, atUs: 0, untilUs: RUN_US };
  });
  const run = () => runInMemory(LOAD, drain, { faults }, undefined, 'bank');
  const { result, verdict } = await run();
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  expect((await run()).result.hash).toBe(result.hash);
  const { faultPoints = {}, rarePaths = {} } = result.counters ?? {};
  expect(Object.keys(faultPoints).length).toBeGreaterThan(20);
  expect(Object.keys(rarePaths).length).toBeGreaterThan(5);
  const [first] = result.faults;
  expect(first?.effect).toBe(`fired ${faultPoints[first?.target ?? '']} times`);
});

test('a new PD leader that has no ids yet refuses to move a peer', async () => {
  const text = `faults:
  - { at: 0s, until: 75s, fault: point, target: pd.id-save-failure, parameters: { percent: 100, delayUs: 1s } }
  - { at: 0s, until: 1500ms, fault: point, target: pd.resign, parameters: { percent: 100 } }
  - { at: 70s, until: 71s, fault: region_operation, target: pd, parameters: { operation: move-region } }`;
  const load = { ...LOAD, tikv: 4, transfersPerSecond: 1, runTimeUs: 75 * SECOND_US };
  const plan = readPlan('plan.yaml', text, topologyOf({ tidb: 2, tikv: 4, pd: 3 }), load.runTimeUs);
  const { result, verdict } = await runInMemory(load, drain, plan, undefined, 'bank');
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  expect(result.faults.at(-1)?.effect).toContain('refused: PD has not allocated ids yet');
});
