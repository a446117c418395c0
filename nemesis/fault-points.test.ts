import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { FAULT_POINT_NAMES } from '../cluster/shared/fault-points.ts';
import { Rng } from '../cluster/sim/rng.ts';
import { FAULT_POINT_NEMESIS } from './fault-points.ts';

test('on real servers, transactions are held on one TiDB node at a time', () => {
  const { faults } = FAULT_POINT_NEMESIS.generate({
    random: new Rng('1', 'points'),
    topology: { nodes: [], offers: { point: FAULT_POINT_NAMES } },
    startUs: 0,
    endUs: 60 * SECOND_US,
  });
  const picksAt = (seconds: number): unknown[] => {
    const us = seconds * SECOND_US;
    const delays = faults.filter(
      ({ target, atUs, untilUs }) => target.endsWith('.delay') && atUs <= us && us < untilUs,
    );
    return [...new Set(delays.map(({ parameters: { pick } = {} }) => pick))];
  };
  expect([1, 10, 16, 25].map(picksAt)).toEqual([[0], [0], [1], [1]]);
});
