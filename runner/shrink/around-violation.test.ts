import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { resolveOptions } from '../settings/options.ts';
import { aroundViolation } from './around-violation.ts';
import { reduce } from './reduce.ts';
import { periodOf } from './timeline.ts';

const HOUR_US = 3600 * SECOND_US;
const violationAtUs = 4.5 * HOUR_US + 60 * SECOND_US;
const settings = { runTimeUs: 6 * HOUR_US, bugs: ['raft.snapshotOmitsLocks@4h'] };
const options = resolveOptions('ledger', settings, () => '7');
const late = {
  options: { ...options, plan: decidePlan(options) },
  violationAtUs,
  operations: 50_000,
  setupUs: 20 * SECOND_US,
};
const candidates = aroundViolation(late);

test('the first candidate is the last round of faults, with the defect moved along', () => {
  const [first] = candidates;
  expect(first?.runTimeUs).toBeLessThan(90 * SECOND_US);
  expect(first?.plan.faults.length).toBeGreaterThan(5);
  expect(first).toMatchObject({ seed: '7', bugs: ['raft.snapshotOmitsLocks@20s'] });
});

test('the last candidate is the run itself, without what follows the violation', () => {
  const last = candidates.at(-1);
  const starts = last?.plan.faults.map((fault) => periodOf(fault).fromUs) ?? [];
  expect(last).toMatchObject({ bugs: settings.bugs, runTimeUs: violationAtUs + 10 * SECOND_US });
  expect(starts.length).toBeGreaterThan(1000);
  expect(Math.max(...starts)).toBeLessThanOrEqual(violationAtUs);
});

test('the second candidate has no faults, and time for garbage collection', () => {
  expect(candidates[1]).toMatchObject({ plan: { faults: [] }, runTimeUs: 22 * 60 * SECOND_US });
});

test('a reduction that was stopped proposes no further candidates', async () => {
  let proposals = 0;
  const best = await reduce(
    late,
    async () => void proposals++,
    () => true,
  );
  expect([best === late, proposals]).toEqual([true, 1]);
});
