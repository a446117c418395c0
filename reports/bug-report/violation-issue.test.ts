import { expect, test } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { SAMPLE_READ_TS, SAMPLE_WRONG_READ } from '../../testing/samples/sample-wrong-read.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import { violationIssues } from './violation-issue.ts';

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
  expect(violationIssues(report)).toEqual([]);
  const [issue] = violationIssues({ ...report, checks: [...report.checks, WRONG_READ] });
  expect(issue).toMatch(/^## A read missed a committed row/);
  expect(issue).toContain(SAMPLE_READ_TS);
});

test('a later mismatch on a real TiDB gets a bug report of its own, with its script', () => {
  const sample = sampleReport({ verdict: 'invalid' });
  const mismatch: ReportedCheck = {
    ...WRONG_READ,
    name: 'generated-sql.results',
    cause: 'a result differs from the model',
    evidence: {
      kind: 'symptom',
      component: 'sql',
      expected: '1 row',
      observed: '0 rows',
      script: ['SELECT 7;'],
    },
  };
  const simulated = { ...sample, checks: [WRONG_READ, mismatch] };
  const servers = { versions: ['TiDB v8.5.3'], shortfalls: [] };
  const real = { ...simulated, summary: { ...sample.summary, profile: 'TiDB v8.5.3', servers } };
  expect(violationIssues(simulated)).toHaveLength(1);
  expect(violationIssues(real)[1]).toMatch(/^## A result differs from the model.*SELECT 7;/s);
});

test('a report has a short title, and states the overlap of a read and a commit', () => {
  const { servers } = SAMPLE_WRONG_READ;
  const sent = (sql: string, fromMs: number, untilMs: number) =>
    [{ sql, fromUs: 1000 * fromMs, untilUs: 1000 * untilMs, outcome: 'ok', result: 'ok' }] as const;
  const statements = [sent('SELECT 1', 20, 30), sent('COMMIT', 10, 25), sent('COMMIT', 1, 2)];
  const transactions = servers.transactions.map((one, at) => ({
    ...one,
    statements: statements[at] ?? [],
  }));
  const check = {
    ...WRONG_READ,
    cause: `a read (${SAMPLE_READ_TS}) missed a committed row: ${'and so on '.repeat(40)}`,
    evidence: { ...SAMPLE_WRONG_READ, servers: { ...servers, transactions } },
  };
  const [issue] = violationIssues({ ...sampleReport({ verdict: 'invalid' }), checks: [check] });
  expect(issue).toMatch(/^## A read missed a committed row\n\nA read \(\d+\) missed/);
  expect(issue).toMatch(/write 111 \(COMMIT, \S+010 to \S+025\) overlapped read 120 \(SELECT, /);
  expect(issue).toMatch(/cas 37 .* ended before read 120 began/);
});
