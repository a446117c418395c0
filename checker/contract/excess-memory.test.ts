import { expect, test } from 'vitest';
import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import type { Scenario } from './scenario.ts';
import { signatureOf } from './signature.ts';

const STATEMENT = { sql: 'SELECT 1', quotaBytes: 2 ** 30 };

function signaturesOf(changes: Partial<ExecutionRecord>): string[] {
  return judge({ ...STATEMENT, ending: 'cancelled', ...changes }).map(signatureOf);
}

test('the server limit must cancel a probe that grows above it', () => {
  const reference: Scenario = { ...STATEMENT, setup: [], settings: [], past: [], mustCancel: true };
  const scenario: Scenario = { ...reference, event: 'server limit' };
  const finding = ['excess memory: not cancelled by the server limit'];
  expect(signaturesOf({ scenario, ending: 'timed out', seconds: 5 })).toEqual(finding);
  expect(signaturesOf({ scenario, ending: 'completed', seconds: 20 })).toEqual(finding);
  expect(signaturesOf({ scenario, event: 'server limit' })).toEqual([]);
  expect(signaturesOf({ scenario: reference, ending: 'completed' })).toEqual([]);
});
