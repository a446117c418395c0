import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import { LostCodes } from './lost-codes.ts';

const MESSAGE = 'Your query has been cancelled due to exceeding the allowed memory limit';
const KEPT = `8175 ${MESSAGE}`;
const LOST = `1105 [executor:8175]${MESSAGE}`;

function signaturesAfter(errors: readonly string[]): string[] {
  const codes = new LostCodes();
  const scenario = { setup: [], settings: [], past: [], sql: 'SELECT 1', quotaBytes: 4096 };
  const cancelled: ExecutionRecord = { ...scenario, scenario, ending: 'cancelled' };
  for (const error of errors)
    codes.add({ ...cancelled, error, operators: ['HashAgg'], changedLines: ['a.go:7'] });
  return codes.candidates().flatMap((record) => judge(record).map(signatureOf));
}

test('a changed line after which the code is mostly lost gives a candidate', () => {
  expect(signaturesAfter([LOST, KEPT, LOST])).toEqual([
    'wrong error: 1105 where the base returns 8175 in HashAgg',
  ]);
});

test('a single lost code, or a few among many cancellations, give none', () => {
  expect(signaturesAfter([LOST])).toEqual([]);
  expect(signaturesAfter([LOST, LOST, ...Array(20).fill(KEPT)])).toEqual([]);
});
