import { expect, test } from 'vitest';
import type { RunReport } from '../../../reports/model/run-report.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import type { ObservedViolation } from '../../../rules/violation.ts';
import { sampleViolation } from '../../../testing/samples/sample-violation.ts';
import { mayExplain } from './traced-link.ts';

const VALUES = { component: 'unknown', expected: 'a', observed: 'b' } as const;
const LOSS: Evidence = { ...VALUES, kind: 'symptom', keys: ['acc1'] };

function step(rule: ObservedViolation['rule'], ...keys: string[]): ObservedViolation {
  return { rule, message: [], evidence: { ...VALUES, kind: 'cause', keys } };
}

function runWith(...rules: string[]): Pick<RunReport, 'summary' | 'keyOperations'> {
  const violations = ['ledger.acked-present', ...rules].map((rule) => sampleViolation(rule));
  return { summary: { violations } as unknown as RunReport['summary'], keyOperations: [] };
}

test('another failure of the run explains lost data only through a traced link', () => {
  const run = runWith('tso.window', 'state.locks.selected');
  expect(mayExplain(LOSS, step('tso.window'), run)).toBe(false);
  expect(mayExplain(LOSS, step('state.locks.selected', 'acc2'), run)).toBe(false);
  expect(mayExplain(LOSS, step('state.locks.selected', 'acc1'), run)).toBe(true);
});

test('a faulty response that only the replay has seen may be a suspect', () => {
  expect(mayExplain(LOSS, step('txn.response.read', 'acc2'), runWith('tso.window'))).toBe(true);
});

test("another failure of the run is a suspect if it recurs in the symptom's operation", () => {
  const loss = { ...LOSS, transactions: [{ name: 'transfer #7', role: 'was lost', op: 7 }] };
  const run = runWith('truth.outcomes');
  expect(mayExplain(loss, { ...step('truth.outcomes'), ops: [3, 7] }, run)).toBe(true);
  expect(mayExplain(loss, { ...step('truth.outcomes'), ops: [3, 8] }, run)).toBe(false);
});
