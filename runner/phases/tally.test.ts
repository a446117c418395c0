import { expect, test } from 'vitest';
import { Tally } from './series.ts';

test.each([
  ['ledger', { ok: 1, fail: 0, info: 0 }],
  ['bank', { ok: 2, fail: 0, info: 0 }],
])('reads are counted as operations unless they inspect the table of a ledger: %s', (name, all) => {
  const tally = new Tally(name);
  for (const f of ['setup', 'transfer', 'read', 'progress']) tally.add({ f, outcome: 'ok' });
  expect(tally.operations).toEqual(all);
});
