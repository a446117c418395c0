import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { drain } from '../runner/run/drain.ts';
import { decidePlan } from '../runner/settings/decide-plan.ts';
import { resolveOptions, topologyFor } from '../runner/settings/options.ts';
import { readPlan } from '../runner/settings/plan-file.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { writePlan } from '../runner/settings/write-yaml.ts';
import { coverageOfResult } from '../testing/runs/coverage-of-result.ts';
import { runInMemory } from '../testing/runs/run-in-memory.ts';
import type { PlannedFault } from './faults/fault.ts';
import { topologyOf } from './faults/targets.ts';
import { MAX_FAULTS } from './plan/plan.ts';
import { planProblems } from './plan/plan-problems.ts';

const HOUR_US = 3600 * SECOND_US;
const TOPOLOGY = topologyOf({ tidb: 2, tikv: 3, pd: 3 });

function faultsOf(settings: Settings, name = 'ledger'): readonly PlannedFault[] {
  return decidePlan(resolveOptions(name, settings, () => '1')).faults;
}

async function runPlan(faults: string, settings: Settings = {}) {
  const runTimeUs = 30 * SECOND_US;
  const plan = readPlan('plan.yaml', `faults: [${faults}]`, TOPOLOGY, runTimeUs);
  const small = { accounts: 100, concurrency: 8, quotaProbe: 'off', runTimeUs } as const;
  const { result, options, verdict } = await runInMemory({ ...small, ...settings }, drain, plan);
  expect(verdict).toMatchObject({ verdict: 'valid' });
  const seconds = result.faults.map(({ atUs }) => (atUs - result.planStartUs) / SECOND_US);
  return { ...coverageOfResult({ result, options }), records: result.faults, seconds };
}

describe('a kill of a TiDB node', () => {
  const kill = 'at: 3s, until: 5s, fault: kill, target: tidb-1';

  test('at a fixed time keeps that time, and falls between two commits', async () => {
    expect(await runPlan(`{ ${kill} }`)).toMatchObject({ seconds: [3], unknownCommits: 0 });
  });

  test('during a commit keeps its duration, and leaves an unknown outcome', async () => {
    const { records, unknownCommits } = await runPlan(`{ ${kill}, during: commit }`);
    expect(records).toMatchObject([{ during: 'commit', tookEffect: true }]);
    expect(records.map(({ atUs, untilUs }) => untilUs - atUs)).toEqual([2 * SECOND_US]);
    expect(unknownCommits).toBeGreaterThan(0);
  });

  test('begins at the end of its wait if nothing spills, and does not claim a spill', async () => {
    const { records, seconds } = await runPlan(`{ ${kill}, during: spill }`);
    expect(seconds).toEqual([23]);
    expect(records[0]).not.toHaveProperty('during');
  });
});

test('a fault lands inside a spill of the quota probe', async () => {
  const pause = '{ at: 0s, until: 1s, fault: pause, target: tikv-0, during: spill }';
  const { records } = await runPlan(pause, { accounts: 3000, quotaProbe: 'on' });
  expect(records).toMatchObject([{ during: 'spill' }]);
});

test('a fault counts only the events of its period, and is not injected without one', async () => {
  const pause = (period: string): string =>
    `{ after: { event: prewrite, ${period} }, at: 0s, until: 1s, fault: pause, target: there }`;
  const { seconds } = await runPlan(`${pause('from: 20s')}, ${pause('from: 3s, until: 3001ms')}`);
  expect(seconds.map(Math.floor)).toEqual([20]);
});

test('a fault point that never fires has not taken effect', async () => {
  const point = 'fault: point, target: raft.snapshot.drop, parameters: { percent: 100 }';
  const { records } = await runPlan(`{ at: 1s, until: 9s, ${point} }`);
  expect(records).toMatchObject([{ tookEffect: false, wasIdle: true }]);
});

test('named nemeses keep their kinds, targets and durations when they are timed', () => {
  const settings = { nemeses: ['random_kill', 'partition_one'], runTimeUs: 2 * HOUR_US };
  const [timed = [], fixed = []] = ['ledger', 'bank'].map((name) =>
    faultsOf(settings, name).slice(0, 40),
  );
  const shapeOf = ({ fault, target, atUs, untilUs }: PlannedFault) => [
    fault,
    target,
    untilUs - atUs,
  ];
  expect(timed.map(shapeOf)).toEqual(fixed.map(shapeOf));
  expect(new Set(timed.map(({ during }) => during))).toEqual(
    new Set(['commit', 'spill', undefined]),
  );
  expect(fixed.filter(({ during }) => during)).toEqual([]);
});

test.each(['storm', 'fault_sequences'])('%s still waits for events in the third hour', (name) => {
  const faults = faultsOf({ nemeses: [name], runTimeUs: 3 * HOUR_US });
  const hours = faults.map(({ after }) => Math.floor((after?.fromUs ?? 0) / HOUR_US));
  expect(new Set(hours)).toEqual(new Set([0, 1, 2]));
});

describe('the default mix', () => {
  const kindsIn = (settings: Settings): string[] =>
    faultsOf(settings).map(({ fault, parameters: { scheduler } }) => String(scheduler ?? fault));

  test('is the default only of a simulated ledger', () => {
    const nemesesOf = (name: string, settings: Settings) =>
      resolveOptions(name, settings, () => '1').nemeses;
    expect(nemesesOf('ledger', {})).toEqual(['mix']);
    expect(nemesesOf('ledger', { target: 'processes:tidb.yaml' })).toEqual(['random_kill']);
    expect(nemesesOf('bank', {})).toEqual(['random_kill']);
  });

  test('has kills, leader shuffles, skews, partitions, region changes and fault points', () => {
    const kinds = [
      'kill',
      'shuffle-leader-scheduler',
      'skew',
      'partition',
      'region_operation',
      'point',
    ];
    expect(kindsIn({})).toEqual(expect.arrayContaining(kinds));
  });

  test('takes one store down alone for over a minute, three times an hour', () => {
    const faults = faultsOf({});
    const alone = faults.filter(
      ({ fault, atUs, untilUs }) =>
        fault === 'kill' &&
        untilUs - atUs > 60 * SECOND_US &&
        !faults.some((other) => other.atUs > atUs && other.atUs < untilUs),
    );
    expect(alone.length).toBeGreaterThanOrEqual(3);
  });

  test('moves only what the topology lets move', () => {
    expect(kindsIn({ tikv: 1 })).not.toContain('shuffle-leader-scheduler');
    expect(kindsIn({ tikv: 3 })).not.toContain('shuffle-region-scheduler');
    expect(kindsIn({ tikv: 4 })).toContain('shuffle-region-scheduler');
    expect(kindsIn({ tikv: 4 })).not.toContain('scale_out');
  });

  test.each([1, 2, 5])('is a valid plan at any length, with %i nodes of each kind', (size) => {
    for (const runTimeUs of [1000, SECOND_US, 251 * SECOND_US, HOUR_US]) {
      const settings = { tidb: size, tikv: size, pd: size, runTimeUs };
      const options = resolveOptions('ledger', settings, () => String(size));
      expect(planProblems(decidePlan(options), topologyFor(options), runTimeUs)).toEqual([]);
    }
  });

  test('is read back from YAML and JSON as it was', () => {
    const plan = { faults: faultsOf({ runTimeUs: HOUR_US / 6 }) };
    for (const text of [writePlan(plan), JSON.stringify(plan)]) {
      expect(readPlan('plan', text, TOPOLOGY, HOUR_US / 6)).toEqual(plan);
    }
  });

  test('stays within the limit of a plan for a thousand hours', () => {
    expect(faultsOf({ runTimeUs: 1000 * HOUR_US }).length).toBeLessThan(MAX_FAULTS);
  });
});
