import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { LedgerChecker } from './ledger.ts';
import { LEDGER_F, type ReaderQueryValue } from './ledger-ops.ts';

const CONTRACT = { accounts: 2, verificationBoundUs: 1_000_000, memoryMix: {} };

function query(value: Partial<ReaderQueryValue>, error = ''): Partial<Op> {
  const times = { invokedAtUs: 1_000_000, completedAtUs: 2_000_000 };
  const outcome = error === '' ? ('ok' as const) : ('fail' as const);
  return { ...times, outcome, value: { kind: 'join', quota: 65_536, ...value }, error };
}

/** Result of the check for these queries. */
function resultOf(queries: readonly Partial<Op>[]) {
  const checker = new LedgerChecker(CONTRACT);
  for (const [index, op] of queries.entries()) {
    checker.observe({ index, process: 9, f: LEDGER_F.reading, ...op } as Op);
  }
  const result = checker.conclude().find(({ name }) => name === 'ledger.same-answer');
  if (result === undefined) throw new Error('the check is missing');
  return result;
}

const SAME = query({ answer: '(7)', unlimited: '(7)' });

test('a query that returns the same result with and without a quota passes', () => {
  expect(resultOf([SAME, query({}, '8175 cancelled')])).toMatchObject({
    verdict: 'valid',
    examined: 1,
  });
});

test('a different result is invalid, and the cause shows the first differing value', () => {
  expect(resultOf([SAME, query({ answer: '(4, 6)', unlimited: '(4, 7)' })])).toMatchObject({
    verdict: 'invalid',
    cause:
      'with a memory quota of 64.0 KiB the aggregation over a join returned 6 instead of 7 (reading #1)',
    ops: [1],
  });
  const hashes = { answer: '60 rows, ab12', unlimited: '60 rows, ab13' };
  expect(resultOf([query(hashes)]).cause).toContain('60 rows that differ from those without it');
  const fewer = { answer: '60 rows, ab12', unlimited: '90 rows, ab13' };
  expect(resultOf([query(fewer)]).cause).toContain('returned 60 rows instead of 90 ');
  const none = resultOf([query({ ...fewer, answer: '', unlimited: '(3235, 7)' })]);
  expect(none.cause).toContain('returned no row instead of (3235, 7) ');
  expect(none.evidence?.observed).toBe('no row');
});

test('the check is unknown if no query succeeded', () => {
  expect(resultOf([query({}, '8175 cancelled')])).toMatchObject({
    verdict: 'unknown',
    cause: 'no query of a reader succeeded; the latest error was: 8175 cancelled',
  });
  expect(resultOf([]).cause).toBe('the run ended before the first query of a reader');
});

test('without readers and probe the check is not exercised', () => {
  const checker = new LedgerChecker({ accounts: 2, verificationBoundUs: 1 });
  expect(checker.conclude().at(-1)).toMatchObject({
    name: 'ledger.same-answer',
    verdict: 'valid',
    examined: 0,
  });
});

test('a join that returns no row at all is blamed on the aggregation above it', () => {
  const variantOf = (answer: string) =>
    resultOf([query({ answer, unlimited: '(25, 0, 36)' })])?.variant;
  expect(['', '(20, 0, 30)'].map(variantOf)).toEqual([
    'wrong-result-missing-rows-in-hashagg',
    'wrong-result-missing-rows-in-hashjoin',
  ]);
});
