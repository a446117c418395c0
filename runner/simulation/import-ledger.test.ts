import { expect, test } from 'vitest';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { drain } from '../run/drain.ts';
import { IMPORTED_ROWS } from './import-ledger.ts';

test('a large ledger is bulk-imported, and all its rows are present at the end', async () => {
  const accounts = IMPORTED_ROWS;
  const settings = { accounts, runTimeUs: 1_000_000, nemeses: [], scaleDenominator: 1 };
  const { ops, verdict } = await runInMemory(settings, drain);
  const loads = ops.filter(({ f }) => f === LEDGER_F.load);
  expect(loads.map(({ value }) => value)).toEqual([{ from: 1, until: accounts + 1 }]);
  expect(verdict.verdict).toBe('valid');
});
