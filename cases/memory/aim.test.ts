import { expect, test } from 'vitest';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import { Aim } from './aim.ts';

function afterCommonStatements(): Aim {
  const aim = new Aim(new Choices(new Rng('1', 'aim')));
  for (let done = 0; done < 40; done++) aim.learn(['TableReader', 'Sort'], ['tracker.go:1']);
  return aim;
}

test('lines that every statement runs give the search no direction', () => {
  const aim = afterCommonStatements();
  expect([aim.nextSubject(), aim.executionsFor(['tracker.go:1'])]).toEqual([undefined, 0]);
});

test('a rare line earns executions, and turns for the operator that leads to it', () => {
  const aim = afterCommonStatements();
  const lines = ['tracker.go:1', 'expand.go:9'];
  aim.learn(['TableReader', 'Expand'], lines);
  expect([aim.nextSubject(), aim.executionsFor(lines)]).toEqual(['Expand', 10]);
});
