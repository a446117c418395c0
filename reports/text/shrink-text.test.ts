import { expect, test } from 'vitest';
import { describeNoReturn } from './shrink-text.ts';

test.each([
  [1000, 'between 1 ms and 1.6 ms.'],
  [1590, 'at 1.6 ms.'],
])('a race between %i and 1,610 µs is %s', (openAtUs, place) => {
  const after = { faults: 0, clients: 1, nodes: 3, operations: 1, seconds: 1 };
  const noReturn = { openAtUs, lostAtUs: 1610, branches: 4, failed: 1 };
  expect(describeNoReturn({ after, noReturn })[0]).toContain(`probably happens ${place}`);
});
