import { expect, test } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { githubNoteOfRun, rowsBlock } from './github.ts';

test('a failed run annotates its job with the headline, on one line', () => {
  const report = sampleReport({ verdict: 'invalid' });
  const headline = { sentence: '100 % wrong,\nand late', violated: 'a.b', rule: 'all is well' };
  const { annotations, summary } = githubNoteOfRun({ ...report, headline });
  const title = 'ledger on simulated TiDB v8.5.0%2C seed 18446744073709551557';
  expect(annotations).toBe(`::error title=${title}::100 %25 wrong,%0Aand late\n`);
  expect(summary).toContain('**100 % wrong, and late**');
  expect(summary).toContain('Broken rule: a.b, all is well.');
  expect(summary).toContain(report.replayCommand);
});

test('a run that is unknown is not said to have violated a rule', () => {
  const headline = { sentence: 'nothing was read', violated: 'a.b', rule: 'all is well' };
  const { summary } = githubNoteOfRun({ ...sampleReport({ verdict: 'unknown' }), headline });
  expect(summary).toContain('Not confirmed: a.b, all is well.');
});

test('the job summary names the seeded defect of a run', () => {
  const report = sampleReport({ verdict: 'invalid' });
  const seededDefects = [{ name: 'tso.twoLeaders', effect: 'two members lead' }];
  const { summary } = githubNoteOfRun({ ...report, summary: { ...report.summary, seededDefects } });
  expect(summary).toContain(
    '--bug has put a defect into the cluster on purpose: tso.twoLeaders (two members lead)',
  );
});

test('a valid run has no annotation', () => {
  const { annotations, summary } = githubNoteOfRun(sampleReport({ verdict: 'valid' }));
  expect(annotations).toBe('');
  expect(summary).toMatch(/^### ✓ valid: ledger/);
});

test('a row that has only details is left out', () => {
  const rows = [
    { name: 'faults', lines: ['none'] },
    { name: 'errors', lines: [], details: ['9005×2'] },
  ];
  expect(rowsBlock(rows)).toBe('- **faults:** none');
});

test('control characters are made visible, and a command cannot close its code block', () => {
  const hostile = 'x\u001b[2J\n::error::injected\r\u009b';
  const headline = { sentence: hostile, violated: hostile, rule: hostile };
  const report = { ...sampleReport({ verdict: 'invalid' }), headline, replayCommand: 'a\n```\nb' };
  const { summary, annotations } = githubNoteOfRun(report);
  expect(annotations).toMatch(/::x␛\[2J%0A::error::injected␍\\u9b\n$/);
  expect(summary.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  expect(summary).not.toMatch(/^::/m);
  expect(summary).toContain('````sh\na\n```\nb\n````');
});
