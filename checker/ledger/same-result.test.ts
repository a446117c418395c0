import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { LedgerChecker } from './ledger.ts';
import { LEDGER_F, type ReadingValue } from './ledger-ops.ts';

const CONTRACT = { accounts: 2, verificationBoundUs: 1_000_000, memoryMix: {} };

function reading(value: Partial<ReadingValue>, error = ''): Partial<Op> {
  const times = { invokedAtUs: 1_000_000, completedAtUs: 2_000_000 };
  const outcome = error === '' ? ('ok' as const) : ('fail' as const);
  return { ...times, outcome, value: { kind: 'join', quota: 65_536, ...value }, error };
}

/** Result of the check for these readings. */
function said(readings: readonly Partial<Op>[]) {
  const judge = new LedgerChecker(CONTRACT);
  for (const [index, op] of readings.entries()) {
    judge.observe({ index, process: 9, f: LEDGER_F.reading, ...op } as Op);
  }
  const result = judge.conclude().find(({ name }) => name === 'ledger.same-answer');
  if (result === undefined) throw new Error('the check is missing');
  return result;
}

const SAME = reading({ answer: '(7)', unlimited: '(7)' });

test('an answer under a quota is the answer without one', () => {
  expect(said([SAME, reading({}, '8175 cancelled')])).toMatchObject({
    verdict: 'valid',
    examined: 1,
  });
});

test('another answer is wrong, and the first value that differs is shown', () => {
  expect(said([SAME, reading({ answer: '(4, 6)', unlimited: '(4, 7)' })])).toMatchObject({
    verdict: 'invalid',
    cause: 'with a memory quota of 64.0 KiB the join query returned 6 instead of 7 (reading #1)',
    ops: [1],
  });
  const hashes = { answer: '60 rows, ab12', unlimited: '60 rows, ab13' };
  expect(said([reading(hashes)]).cause).toContain('60 rows that differ from those without it');
  const fewer = { answer: '60 rows, ab12', unlimited: '90 rows, ab13' };
  expect(said([reading(fewer)]).cause).toContain('returned 60 rows instead of 90 ');
});

test('where nothing was answered nothing is known', () => {
  expect(said([reading({}, '8175 cancelled')])).toMatchObject({
    verdict: 'unknown',
    cause: 'no query of a reader succeeded; the latest error was: 8175 cancelled',
  });
  expect(said([]).cause).toBe('the run ended before the first query of a reader');
});

test('without readers and probe the check is not exercised', () => {
  const judge = new LedgerChecker({ accounts: 2, verificationBoundUs: 1 });
  expect(judge.conclude().at(-1)).toMatchObject({
    name: 'ledger.same-answer',
    verdict: 'valid',
    examined: 0,
  });
});
