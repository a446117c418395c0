import { expect, test } from 'vitest';
import { sampleResult, sampleSoakReport } from '../../../testing/samples/sample-soak.ts';
import { SoakSummary } from './soak-summary.ts';
import { extentOf } from './soak-totals.ts';

const RESULTS = Array.from({ length: 900 }, (_, at) => {
  const check = at % 3 === 0 ? 'bank.balances' : 'quota.no-panic';
  const failure = { outcome: 'invalid', check, cause: `off by ${at}` } as const;
  return sampleResult(`${at}`, { ...failure, simulatedSeconds: 1000 - at });
});

test('of many seeds that fail alike, a summary keeps only the best examples', () => {
  expect(new SoakSummary(RESULTS).examples.all()).toHaveLength(40);
});

test('the others still count, in any order', () => {
  const report = sampleSoakReport(RESULTS);
  const listed = report.failures.map(({ count, seeds, harms }) => [
    count,
    harms[0]?.count,
    seeds[0],
  ]);
  expect(listed).toEqual([
    [300, 300, '897'],
    [600, 600, '899'],
  ]);
  expect(report.harms.map(({ count }) => count)).toEqual([300, 600]);
  expect(sampleSoakReport(RESULTS.toReversed()).failures).toEqual(report.failures);
});

test('seeds that ended early had all checks only if they passed', () => {
  const extent = (outcome: 'valid' | 'invalid'): string =>
    extentOf(sampleSoakReport([sampleResult('1', { outcome, endedEarly: true })]));
  expect(extent('valid')).toContain('(1 ended early, with all checks)');
  expect(extent('invalid')).toContain('(1 ended early)');
});
