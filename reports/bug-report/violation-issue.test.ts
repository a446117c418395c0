import { expect, test } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { SAMPLE_READ_TS, SAMPLE_WRONG_READ } from '../../testing/samples/sample-wrong-read.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import { violationIssue } from './violation-issue.ts';

const WRONG_READ: ReportedCheck = {
  name: 'history.timestamps',
  verdict: 'invalid',
  cause: 'a read missed a committed row',
  ops: [],
  atUs: 1_000_000,
  evidence: SAMPLE_WRONG_READ,
};

test('a wrong read gets its bug report even if another violation leads the result', () => {
  const report = sampleReport({ verdict: 'invalid' });
  expect(violationIssue(report)).toBeUndefined();
  const issue = violationIssue({ ...report, checks: [...report.checks, WRONG_READ] });
  expect(issue).toMatch(/^## A read missed a committed row/);
  expect(issue).toContain(SAMPLE_READ_TS);
});
