import { expect, test } from 'vitest';
import { ScanLimit } from './scan-limit.ts';
import type { NextOperation } from './workload.ts';

function alternating(): NextOperation {
  let turn = 0;
  const perform = async (): Promise<null> => null;
  return () =>
    turn++ % 2 === 0
      ? { f: 'scan', value: null, scansTable: true, perform }
      : { f: 'write', value: null, perform };
}

test('a client writes instead while two others scan, and scans once they have finished', () => {
  const limit = new ScanLimit(2);
  const clients = [1, 2, 3].map(() => limit.limited(alternating()));
  const round = (): string[] => clients.map((next) => next().f);
  expect(round()).toEqual(['scan', 'scan', 'write']);
  expect(round()).toEqual(['write', 'write', 'scan']);
});
