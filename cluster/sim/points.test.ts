import { expect, test } from 'vitest';
import { SimWorld } from './world.ts';

const HOUR_US = 3_600_000_000;

function worldWith(percent: number, delayUs = 0): SimWorld {
  const world = new SimWorld('1', { minUs: 80, tailUs: 20 });
  world.points.impose('label', { point: 'p', percent, delayUs });
  return world;
}

function passes({ points }: SimWorld, name: string): boolean[] {
  return Array.from({ length: 1000 }, () => points.pass(name) !== undefined);
}

test('a point fires at its rate, and counts how often', () => {
  const world = worldWith(20);
  const fired = passes(world, 'p').filter(Boolean).length;
  expect(Math.abs(fired - 200)).toBeLessThan(50);
  expect([world.points.counts.get('p'), world.points.activeFaults[0]?.hits]).toEqual([
    fired,
    fired,
  ]);
});

test('a point that is off never fires', () => {
  const world = worldWith(100);
  expect(passes(world, 'other')).not.toContain(true);
  world.points.lift('label');
  expect(passes(world, 'p')).not.toContain(true);
});

test('another point does not change when a point fires', () => {
  const world = worldWith(20);
  world.points.impose('second', { point: 'q', percent: 50, delayUs: 0 });
  passes(world, 'q');
  expect(passes(world, 'p')).toEqual(passes(worldWith(20), 'p'));
});

test('a postponed action runs once, at the latest when its point is turned off', () => {
  const world = worldWith(100, HOUR_US);
  const ranUs: number[] = [];
  world.points.pass('p')?.postpone(world.start(1, 'node'), () => ranUs.push(world.nowUs));
  world.scheduler.runUntil(10);
  expect(ranUs).toEqual([]);
  world.points.lift('label');
  world.scheduler.runUntil(2 * HOUR_US);
  expect(ranUs).toEqual([10]);
});
