import { expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/results-log.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { githubNoteOfSoak } from './soak-github.ts';
import { renderSoakText } from './soak-text.ts';

const breaches = { total: 5, spilled: 3, cancelled: 2, panicked: 0, duringFaults: 1 };
const coverage = { transfers: 600, operations: 0, faults: 4, verifications: 10, breaches };
const FIRST = sampleResult('1', { coverage, exercised: 'a,b', notExercised: 'c,d' });
const SECOND = sampleResult('2', { coverage, exercised: 'a,c', notExercised: 'b,d' });
const TOTALS =
  '1,200 transfers under 8 faults; money conserved in 20 verifications; ' +
  '10 quota breaches: 6 spilled, 4 cancelled, no panic';

function textOf(...results: SeedResult[]): string {
  return renderSoakText(sampleSoakReport(results), { colour: false, verbose: true });
}

test('a soak adds up its seeds, and names the checks that none of them exercised', () => {
  const report = sampleSoakReport([FIRST, SECOND]);
  expect(report.coverage).toMatchObject({ seeds: 2, notExercised: ['d'] });
  expect(report.coverage?.totals.breaches.duringFaults).toBe(2);
  expect(textOf(FIRST, SECOND)).toContain(`coverage       ${TOTALS}\nnot exercised  d\n`);
  expect(githubNoteOfSoak(report).summary).toContain(`- **coverage:** ${TOTALS}`);
});

test('the totals exclude a failed seed and say so, but its checks count as exercised', () => {
  const failed = sampleResult('3', { outcome: 'invalid', coverage, exercised: 'd' });
  const text = textOf(FIRST, SECOND, failed);
  expect(text).toContain(`in the 2 valid seeds: ${TOTALS}`);
  expect(text).toContain('not exercised  none\n');
});

test('totals that lack the seeds of an older version are marked as partial', () => {
  const text = textOf(FIRST, SECOND, sampleResult('3'));
  expect(text).toContain(`partial, 2 of 3 valid seeds recorded it: ${TOTALS}`);
  expect(text).toContain('not exercised  d (in the 2 of 3 seeds that recorded it)\n');
});

test('a soak of an older version has no totals', () => {
  expect(sampleSoakReport([sampleResult('1')])).not.toHaveProperty('coverage');
  expect(textOf(sampleResult('1'))).not.toMatch(/coverage|not exercised/);
});

test('a soak counts the seeds, also failed ones, whose verification outgrew its quota', () => {
  const ledger = (total: number) => ({
    coverage: { ...coverage, verificationBreaches: { ...breaches, total } },
  });
  const results = [
    FIRST,
    sampleResult('2', ledger(0)),
    sampleResult('3', ledger(5)),
    sampleResult('4', {
      ...ledger(5),
      outcome: 'invalid',
      verdict: 'invalid',
      check: 'quota.no-panic',
    }),
  ];
  const report = sampleSoakReport(results);
  const brief = renderSoakText(report, { colour: false });
  expect(brief).toContain(
    'counted      only the 3 valid seeds of 4\nmoney        ✓ conserved: 1,800 transfers',
  );
  expect(brief).toContain('memory       ✗ quota.no-panic violated in seed 4');
  for (const text of [textOf(...results), githubNoteOfSoak(report).summary]) {
    expect(text).toContain('the verification outgrew its quota in 2 of 3 ledger seeds');
  }
});

test('money is not conserved if a seed lost some after another violation', () => {
  const failed = sampleResult('3', {
    outcome: 'invalid',
    verdict: 'invalid',
    check: 'history.timestamps',
    unexpected: ['ledger.final-total'],
  });
  const text = renderSoakText(sampleSoakReport([FIRST, failed]), { colour: false });
  expect(text).toMatch(/money +✗ violated in a failed seed.*memory +✓ no panic/s);
});
