import { expect, test } from 'vitest';
import type { ExecutionEnding } from '../../checker/contract/execution.ts';
import {
  nextBetween,
  nextHigher,
  nextLower,
  type QuotaStep,
  quotaForRemedies,
  quotaWithoutSpill,
  sufficientQuota,
} from './quota-steps.ts';

const MIB = 2 ** 20;
const DEFAULTS = { from: undefined, upTo: undefined, downTo: undefined };

/** Two rounds of a query that needs 20 MiB. */
function step(quotaMib: number, first: ExecutionEnding, second = first): QuotaStep {
  const execution = { quotaBytes: quotaMib * MIB, seconds: 1, memoryBytes: 20 * MIB, diskBytes: 0 };
  return [
    { ...execution, ending: first },
    { ...execution, ending: second },
  ];
}

test('quotas far above the peak are skipped, unless the first was given', () => {
  expect(nextLower([step(1024, 'completed')], DEFAULTS, false)).toBe(32 * MIB);
  expect(nextLower([step(0, 'completed')], DEFAULTS, false)).toBe(32 * MIB);
  expect(nextLower([step(1024, 'completed')], { ...DEFAULTS, from: 1 }, false)).toBe(512 * MIB);
});

test('halving ends after two quotas at which every round failed, or at --down-to', () => {
  const steps = [step(32, 'completed'), step(16, 'spilled', 'cancelled'), step(8, 'cancelled')];
  expect(nextLower(steps, DEFAULTS, false)).toBe(4 * MIB);
  steps.push(step(4, 'cancelled'));
  expect(nextLower(steps, DEFAULTS, false)).toBeUndefined();
  expect(nextLower(steps, { ...DEFAULTS, downTo: 2 * MIB }, false)).toBe(2 * MIB);
  expect(nextLower(steps, { ...DEFAULTS, downTo: 4 * MIB }, false)).toBeUndefined();
});

test('on a server that only logs, halving ends at an eighth of the peak', () => {
  expect(nextLower([step(32, 'completed'), step(4, 'completed')], DEFAULTS, true)).toBeUndefined();
});

test('the quota rises only as far as --up-to allows', () => {
  expect(nextHigher([step(8, 'cancelled')], DEFAULTS)).toBeUndefined();
  expect(nextHigher([step(8, 'cancelled')], { ...DEFAULTS, upTo: 12 * MIB })).toBe(12 * MIB);
  expect(nextHigher([step(8, 'spilled')], { ...DEFAULTS, upTo: 64 * MIB })).toBeUndefined();
});

test('a quota is sufficient above every failure; remedies are tried where all failed', () => {
  const mixed = step(16, 'spilled', 'cancelled');
  const steps = [step(32, 'completed'), mixed, step(8, 'spilled'), step(4, 'cancelled')];
  expect(sufficientQuota(steps)).toBe(32 * MIB);
  expect(quotaForRemedies(steps)).toBe(4 * MIB);
  expect(sufficientQuota([mixed])).toBeUndefined();
});

test.each([
  [19, 25],
  [20.5, 21.5],
  [20, 20],
])('the search finds that a query fails below %d MiB, and spills below %d', (fails, spills) => {
  const at = (mib: number) =>
    step(mib, mib < fails ? 'cancelled' : mib < spills ? 'spilled' : 'completed');
  const steps = [at(0.5), at(16), at(1024)];
  for (let next = nextBetween(steps); next; next = nextBetween(steps)) steps.push(at(next / MIB));
  const found = [sufficientQuota(steps), quotaWithoutSpill(steps)].map((size = 0) => size / MIB);
  for (const [i, boundary] of [fails, spills].entries()) {
    expect(found[i]).toBeGreaterThanOrEqual(boundary);
    expect(found[i]).toBeLessThanOrEqual(boundary * 1.125);
  }
  expect(steps.flat().some(({ ending }) => ending === 'spilled')).toBe(fails < spills);
  expect(steps.length).toBeLessThanOrEqual(3 + 7);
});
