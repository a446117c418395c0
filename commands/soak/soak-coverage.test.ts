import { expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { situationsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { githubNoteOfSoak } from './soak-github.ts';
import { renderSoakText } from './soak-text.ts';

const breaches = { total: 5, spilled: 3, cancelled: 2, panicked: 0, duringFaults: 1 };
const coverage = { transfers: 600, operations: 0, faults: 4, verifications: 10, breaches };
const FIRST = sampleResult('1', { coverage, exercised: 'a,b', notExercised: 'c,d' });
const SECOND = sampleResult('2', { coverage, exercised: 'a,c', notExercised: 'b,d' });

function textOf(...results: SeedResult[]): string {
  return renderSoakText(sampleSoakReport(results), { colour: false });
}

test('a soak adds up its seeds, and names the checks that none of them exercised', () => {
  const report = sampleSoakReport([FIRST, SECOND]);
  expect(report.coverage).toMatchObject({ seeds: 2, notExercised: ['d'] });
  expect(report.coverage?.totals.breaches.duringFaults).toBe(2);
  expect(textOf(FIRST, SECOND)).toContain(
    [
      'money     ✓ conserved in 1,200 transfers',
      'memory    ✓ no session panic; 10 statements exceeded their quota:',
      '          6 spilled to disk, and 4 were cancelled',
      'faults    8 injected\n',
    ].join('\n'),
  );
  expect(situationsOfSoak(report)).toContainEqual(
    expect.objectContaining({ name: 'own-rules', howOften: 'never' }),
  );
  expect(githubNoteOfSoak(report).summary).toContain('- **money:** ✓ conserved in 1,200 transfers');
});

test('the totals have a counter that only some seeds have', () => {
  const late = { ...coverage, breaches: { ...breaches, cancelledAfterSpill: 2 } };
  const report = sampleSoakReport([FIRST, sampleResult('2', { coverage: late })]);
  expect(report.coverage?.totals.breaches.cancelledAfterSpill).toBe(2);
});

test('the rows count a failed seed too, while `coverage.totals` has only the valid ones', () => {
  const failed = sampleResult('3', {
    outcome: 'invalid',
    check: 'pd.ids',
    coverage,
    exercised: 'd',
  });
  const report = sampleSoakReport([FIRST, SECOND, failed]);
  expect(report.coverage).toMatchObject({ totals: { transfers: 1200 }, notExercised: [] });
  expect(textOf(FIRST, SECOND, failed)).toContain(
    'money     ? not fully checked; 1 seed left too little evidence\n          1,800 transfers',
  );
});

test('rows that lack the seeds of an older version say so', () => {
  expect(textOf(FIRST, SECOND, sampleResult('3'))).toContain('counted   only 2 of 3 seeds');
});

test('a soak of an older version has no totals', () => {
  expect(sampleSoakReport([sampleResult('1')])).not.toHaveProperty('coverage');
  expect(textOf(sampleResult('1'))).not.toMatch(/money|not checked/);
});

test('a soak counts the seeds, also failed ones, whose verification outgrew its quota', () => {
  const ledger = (total: number) => ({
    coverage: { ...coverage, verificationBreaches: { ...breaches, total } },
  });
  const results = [
    FIRST,
    sampleResult('2', ledger(0)),
    sampleResult('3', ledger(5)),
    sampleResult('4', { ...ledger(5), outcome: 'invalid', check: 'quota.no-panic' }),
  ];
  expect(textOf(...results)).toContain('memory    ✗ a panic, as in seed 4;');
  expect(sampleSoakReport(results).counters).toMatchObject({ memory: { ledgers: 3, outgrown: 2 } });
});

test('money is not conserved if a seed lost some after another violation', () => {
  const failed = sampleResult('3', {
    outcome: 'invalid',
    check: 'history.timestamps',
    unexpected: ['ledger.acked-present'],
  });
  expect(textOf(FIRST, failed)).toMatch(
    /money +✗ lost data, as in seed 3\n.*memory +✓ no session/s,
  );
});

test('a check that has thrown in a seed has a row, whatever else that seed has violated', () => {
  const counters = { failedChecks: { 'state.pd': 1 } };
  const failed = sampleResult('3', { outcome: 'invalid', check: 'pd.ids' });
  expect(textOf(FIRST, { ...failed, counters })).toContain(
    'no verdict  state.pd: the checker itself failed in 1 seed',
  );
});
