import { expect, test } from 'vitest';
import { garbageLimits } from './garbage.ts';
import { shareOfJob } from './resources.ts';

const MIB = 2 ** 20;
const NO_CONTAINER = Number.POSITIVE_INFINITY;

function compacts(residentMib: number, freeMib: number, containerMib: number, jobs: number) {
  const resident = residentMib * MIB;
  const memory = { freeOnMachine: freeMib * MIB, containerLimit: containerMib * MIB };
  return garbageLimits(resident, shareOfJob(memory, resident, jobs)).compacts;
}

test('a long run does not compact its heap while gigabytes are free', () => {
  expect(compacts(900, 8000, NO_CONTAINER, 1)).toBe(false);
  expect(compacts(900, 8000, 4096, 1)).toBe(false);
});

test('it compacts when the machine or its container has little memory', () => {
  expect(compacts(400, 368, NO_CONTAINER, 1)).toBe(true);
  expect(compacts(400, 8000, 768, 1)).toBe(true);
});

test('the jobs of a soak share the memory of the machine, and that of their container', () => {
  expect(compacts(900, 8000, NO_CONTAINER, 8)).toBe(true);
  expect(compacts(900, 8000, 4096, 2)).toBe(true);
});

test('in a small container, even a small process collects its garbage often', () => {
  const growth = (shareMib: number) => garbageLimits(250 * MIB, shareMib * MIB).growthPercent;
  expect(growth(768)).toBeLessThan(growth(8000));
});
