import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { fewestParts } from '../../cases/shared/fewest-parts.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { SHORTEST_RUN_US } from '../../runner/settings/settings.ts';
import type { FailingRun, FirstFailing, PlannedOptions } from '../../runner/shrink/failing-run.ts';
import { reduce } from '../../runner/shrink/reduce.ts';
import { sizeOf } from '../../runner/shrink/reduce-load.ts';
import { boundaryBetween } from './boundary.ts';

/** Conditions under which a fake run fails. */
interface Need {
  /** The faults that it needs, identified by their factor. */
  readonly faults: readonly number[];
  readonly clients: number;
  readonly accounts: number;
  readonly tikv: number;
}

const FAULTS = 12;

const NEED: fc.Arbitrary<Need> = fc.record({
  faults: fc.uniqueArray(fc.integer({ min: 2, max: FAULTS + 1 }), { maxLength: 4 }),
  clients: fc.integer({ min: 1, max: 20 }),
  accounts: fc.integer({ min: 2, max: 100 }),
  tikv: fc.integer({ min: 3, max: 5 }),
});

/** Twelve slow disks, one after the other, ten seconds each. */
function largeRun(): PlannedOptions {
  const faults = Array.from({ length: FAULTS }, (_, i): PlannedFault => {
    const times = { atUs: (5 + 20 * i) * SECOND_US, untilUs: (15 + 20 * i) * SECOND_US };
    const parameters = { factor: i + 2 };
    return { ...times, nemesis: 'slow', fault: 'slow_disk', target: 'tikv-2', parameters };
  });
  const settings = { preset: 'hot', concurrency: 20, tikv: 5, nemeses: [] } as const;
  const options = resolveOptions('ledger', { ...settings, runTimeUs: 300 * SECOND_US }, () => '7');
  return { ...options, plan: { faults } };
}

function numberOf({ parameters: { factor } }: PlannedFault): number {
  return Number(factor);
}

/** Fails as soon as the last fault that is needed is over. */
function sighting(options: PlannedOptions, need: Need): FailingRun | undefined {
  const needed = options.plan.faults.filter((fault) => need.faults.includes(numberOf(fault)));
  const clients = sizeOf(options, 'concurrency');
  const enough =
    needed.length === need.faults.length &&
    clients >= need.clients &&
    sizeOf(options, 'accounts') >= need.accounts &&
    options.tikv >= need.tikv;
  const violationAtUs = Math.max(0, ...needed.map(({ untilUs }) => untilUs));
  if (!enough || violationAtUs > options.runTimeUs) return undefined;
  return { options, violationAtUs, operations: clients * 10 };
}

test('the reduced run fails, with exactly the faults that it needs', async () => {
  await fc.assert(
    fc.asyncProperty(NEED, async (need) => {
      let tried = 0;
      const firstFailing: FirstFailing = async (candidates) => {
        tried += candidates.length;
        return candidates.map((each) => sighting(each, need)).find((run) => run !== undefined);
      };
      const start = sighting(largeRun(), need) as FailingRun;
      const { options } = await reduce(start, firstFailing);
      expect(sighting(options, need)).toBeDefined();
      const left = options.plan.faults.map(numberOf);
      expect(left.sort((a, b) => a - b)).toEqual([...need.faults].sort((a, b) => a - b));
      expect(options.tikv).toBe(need.tikv);
      expect(sizeOf(options, 'concurrency')).toBeLessThan(2 * need.clients);
      expect(options.runTimeUs).toBeLessThan((2 + need.faults.length) * SECOND_US);
      expect(options.runTimeUs).toBeGreaterThanOrEqual(SHORTEST_RUN_US);
      expect(tried).toBeLessThan(2000);
    }),
    { numRuns: 30 },
  );
});

test('a failure that needs no fault loses them all, and most clients, in the first trial', async () => {
  const need: Need = { faults: [], clients: 2, accounts: 2, tikv: 3 };
  // Only the final read has shown it.
  const start: FailingRun = { options: largeRun(), operations: 10_000 };
  let trials = 0;
  const firstFailing: FirstFailing = async (candidates) => {
    trials++;
    return candidates[0] && sighting(candidates[0], need);
  };
  const { options } = await reduce(start, firstFailing, () => trials === 1);
  expect([options.plan.faults, sizeOf(options, 'concurrency')]).toEqual([[], 2]);
  expect(options.runTimeUs).toBe(SECOND_US);
});

test('a run that never fails again is unchanged', async () => {
  const start: FailingRun = { options: largeRun(), operations: 1 };
  expect(await reduce(start, async () => undefined)).toBe(start);
});

test('hours of table growth are replaced by a lower quota, without a long trial', async () => {
  const hours = 4 * 3600 * SECOND_US;
  const options = { ...largeRun(), runTimeUs: hours };
  const start: FailingRun = { options, operations: 1, violationAtUs: hours, quotaBytes: 1600 };
  const lengths: number[] = [];
  const best = await reduce(start, async (candidates) => {
    lengths.push(...candidates.map(({ runTimeUs }) => runTimeUs));
    const found = candidates.find(({ memory }) => (memory.memQuotaBytes ?? 1600) < 500);
    return found && { options: found, operations: 1 };
  });
  expect(best.options.memory.memQuotaBytes).toBe(400);
  expect(Math.max(...lengths)).toBeLessThan(60 * SECOND_US);
});

test('delta debugging keeps the parts that are needed together', async () => {
  const parts = fc.uniqueArray(fc.nat(100), { maxLength: 30 });
  const both = parts.chain((all) => fc.tuple(fc.constant(all), fc.subarray(all)));
  await fc.assert(
    fc.asyncProperty(both, async ([all, needed]) => {
      const isEnough = (some: readonly number[]) => needed.every((each) => some.includes(each));
      expect(await fewestParts(all, async (selections) => selections.find(isEnough))).toEqual(
        needed,
      );
    }),
  );
});

test('a boundary lies between two adjacent values, one of which fails', async () => {
  const value = fc.integer({ min: -1000, max: 1000 });
  await fc.assert(
    fc.asyncProperty(value, value, value, async (holdsAt, breaksAt, limit) => {
      fc.pre(holdsAt !== breaksAt);
      const up = breaksAt > holdsAt;
      const fails = (at: number) =>
        at === breaksAt || (at !== holdsAt && (up ? at >= limit : at <= limit));
      const found = await boundaryBetween({ holdsAt, breaksAt }, 1, async (at) => fails(at));
      expect([fails(found?.breaksAt ?? holdsAt), fails(found?.holdsAt ?? breaksAt)]).toEqual([
        true,
        false,
      ]);
      expect(Math.abs((found?.breaksAt ?? 0) - (found?.holdsAt ?? 0))).toBe(1);
    }),
  );
});
