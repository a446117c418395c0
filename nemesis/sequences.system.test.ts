import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { drain } from '../runner/run/drain.ts';
import { decidePlan } from '../runner/settings/decide-plan.ts';
import { resolveOptions } from '../runner/settings/options.ts';
import { readPlan } from '../runner/settings/plan-file.ts';
import { writePlan } from '../runner/settings/write-yaml.ts';
import { runInMemory } from '../testing/runs/run-in-memory.ts';
import { topologyOf } from './faults/targets.ts';
import { planProblems } from './plan/plan-problems.ts';
import { FAULT_PAIRS, pairOf } from './sequences.ts';

const RUN_US = 6 * SECOND_US;
const TOPOLOGY = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
const LOAD = { accounts: 4, concurrency: 8, transfersPerSecond: 40, runTimeUs: RUN_US };

function read(...faults: string[]) {
  return readPlan('plan.yaml', `faults: [${faults.join()}]`, TOPOLOGY, RUN_US);
}

async function run(...faults: string[]) {
  const { result, verdict } = await runInMemory(LOAD, drain, read(...faults), undefined, 'bank');
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  return result;
}

test('the nemesis makes valid plans that can be saved, with the pairs that it lists', () => {
  const settings = { nemeses: ['fault_sequences'], runTimeUs: RUN_US };
  const plans = Array.from({ length: 200 }, (_, seed) =>
    decidePlan(resolveOptions('ledger', settings, () => String(seed))),
  );
  const pairs = plans.flatMap(({ faults }) => faults.flatMap((fault) => pairOf(fault) ?? []));
  const events = (all: readonly string[]) => new Set(all.map((pair) => pair.split(' ')[0]));
  expect(pairs.filter((pair) => !FAULT_PAIRS.includes(pair))).toEqual([]);
  expect(events(pairs)).toEqual(events(FAULT_PAIRS));
  for (const plan of plans.slice(0, 20)) {
    expect(planProblems(plan, TOPOLOGY, RUN_US)).toEqual([]);
    expect(readPlan('plan.yaml', writePlan(plan), TOPOLOGY, RUN_US)).toEqual(plan);
  }
});

test('a late prewrite meets a change of leader in its region, and the run repeats', async () => {
  const faults = [
    '{ at: 1s, until: 5s, fault: point, target: txn.prewrite.late, parameters: { percent: 50, delayUs: 2s } }',
    '{ after: { event: txn.prewrite.late }, at: 0s, until: 1s, fault: region_operation, target: there, parameters: { operation: transfer-leader } }',
    '{ at: 0s, until: 1s, fault: region_operation, target: pd, parameters: { operation: transfer-leader } }',
  ];
  const result = await run(...faults);
  const regionOf = (target: string) =>
    /region (\d+): (?:started|finished)/.exec(
      result.faults.find((one) => one.target === target)?.effect ?? '',
    );
  expect(regionOf('there')?.[1]).toBeDefined();
  // Without an event, the operation takes the first region, which holds no table.
  expect(regionOf('there')?.[1]).not.toBe(regionOf('pd')?.[1]);
  expect(result.counters?.faultPairs).toEqual(['txn.prewrite.late > transfer-leader']);
  expect((await run(...faults)).hash).toBe(result.hash);
});

test('faults follow a retry and a rare path of PD; an idle point is no pair', async () => {
  const { faults, counters } = await run(
    '{ at: 0s, until: 4s, fault: point, target: tikv.region-error, parameters: { percent: 5 } }',
    '{ at: 0s, until: 4s, fault: point, target: pd.tso-save-failure, parameters: { percent: 100, delayUs: 1ms } }',
    '{ after: { event: retry }, at: 0s, until: 5ms, fault: pause, target: there }',
    '{ after: { event: retry }, at: 0s, until: 1s, fault: clog, target: region-leader }',
    '{ after: { event: pd.window-not-saved }, at: 0s, until: 5ms, fault: kill, target: there }',
    '{ after: { event: retry }, at: 0s, until: 5ms, fault: point, target: raft.snapshot.drop, parameters: { percent: 100 } }',
  );
  const hitBy = (kind: string) => faults.find(({ fault }) => fault === kind)?.hit.split('-')[0];
  expect(['pause', 'clog', 'kill'].map(hitBy)).toEqual(['tidb', 'tikv', 'pd']);
  expect(counters?.faultPairs?.toSorted()).toEqual([
    'pd.window-not-saved > kill',
    'retry > clog',
    'retry > pause',
  ]);
});

test('a plan is refused if it aims without an event, or waits for what cannot be seen', () => {
  const times = 'at: 0s, until: 1s, fault: kill';
  expect(() => read(`{ ${times}, target: region-leader }`)).toThrow('add after');
  const unseen = `{ after: { event: memory.spill }, ${times}, target: there }`;
  expect(() => read(unseen)).toThrow('unknown event "memory.spill"');
});

test('regions change between two steps of GC, and while a replica is behind', async () => {
  const load = { ...LOAD, accounts: 20, transfersPerSecond: 10, gcLifeTimeUs: SECOND_US };
  const wanted = [/txn\.slow-gc > (?:split|merge)/, /changes-behind|snapshot-skips-change/];
  let reached = '';
  for (let seed = 1; seed <= 30 && !wanted.every((each) => each.test(reached)); seed++) {
    const settings = { ...load, nemeses: ['fault_sequences'], seed: String(seed) };
    const { result, verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
    expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
    reached += JSON.stringify([result.counters?.faultPairs, result.counters?.rarePaths]);
  }
  for (const each of wanted) expect(reached).toMatch(each);
});
