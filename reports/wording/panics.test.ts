import { expect, test } from 'vitest';
import { markPanics } from '../../runner/report/mark-panics.ts';
import { samplePanic } from '../../testing/samples/sample-panic.ts';
import { renderJunit } from '../ci/junit.ts';
import type { RunReport } from '../model/run-report.ts';
import { renderText } from '../text/text.ts';
import { isKnownIssue } from './panics.ts';

test('the terminal and JUnit call no panic a cancellation, and name the known issue', () => {
  const text = renderText(samplePanic(), { colour: false, verbose: true });
  expect(text).not.toMatch(/cancel \d/);
  for (const output of [text, renderJunit(samplePanic())]) {
    expect(output).toContain('This is TiDB issue 32624. From');
  }
});

test('a clean cancellation keeps its name beside a panic', () => {
  const endings = (report: RunReport) =>
    markPanics(report)
      .memory?.actions.slice(-2)
      .map(({ action }) => action);
  expect(endings(samplePanic())).toEqual(['panic', 'panic']);
  expect(endings(samplePanic({}, 1))).toEqual(['panic', 'cancel']);
});

test('another error, a peak below the quota or a seeded defect is not the known issue', () => {
  const report = samplePanic();
  const seededDefects = [{ name: 'mem.cancelLoggedAsPanic', effect: '' }];
  const others = [
    samplePanic({ errorText: 'runtime error: index out of range' }),
    samplePanic({ maxConsumed: 1000 }),
    samplePanic({ isCulprit: false }),
    { ...report, summary: { ...report.summary, seededDefects } },
  ];
  expect([report, ...others].map(isKnownIssue)).toEqual([true, false, false, false, false]);
});
