import { expect, test } from 'vitest';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { githubNoteOfSoak } from './soak-github.ts';

test('a soak annotates its job once per distinct failure, with an error only if invalid', () => {
  const { annotations } = githubNoteOfSoak(sampleSoakReport());
  expect(annotations.match(/^::\w+ title=[^:]*/gm)).toEqual([
    '::error title=lost data in seed 10 (ledger.acked-present)',
    '::error title=a wrong answer in seeds 9%2C 11 (ledger.total-zero)',
    '::warning title=worker%2C seed 12',
  ]);
});

test('the job summary says what was tested, what failed and where the report is', () => {
  const report = sampleSoakReport();
  const failures = report.failures.map((group) => ({ ...group, report: 'runs/9/report.html' }));
  const { summary } = githubNoteOfSoak({ ...report, failures });
  expect(summary).toContain('8 valid, 3 invalid, 0 unknown, 1 harness error');
  expect(summary).toContain("16 min 30 s on the cluster's clock, 12 min 34 s of wall time");
  const [screen] = summary.split('<details>');
  expect(screen).toContain('- **a wrong answer in seeds 9, 11**: summed to -298');
  expect(screen).toContain('npx wavetank run ledger --seed=10');
  expect(summary).toContain('Report: runs/9/report.html');
  for (const cause of ['acc17 lost a posting', 'summed to -298'])
    expect(summary.split(cause)).toHaveLength(2);
});

test('the job summary of a shard has only its verdict and its worst harm', () => {
  expect(githubNoteOfSoak(sampleSoakReport(), { part: 2, of: 4 }).summary).toBe(
    '### ✗ invalid: lost data in seed 10; shard 2/4 of the soak of ledger on simulated TiDB, ' +
      'seeds 1..12\n\n**acc17 lost a posting**\n\n' +
      '8 valid, 3 invalid, 0 unknown, 1 harness error (3 distinct failures)\n\n',
  );
});

test('a check name or a cause cannot inject workflow commands or control characters', () => {
  const hostile = 'x\u001b[2J\n::error::injected\r\u0007';
  const results = [sampleResult('1', { outcome: 'invalid', check: hostile, cause: hostile })];
  const { summary, annotations } = githubNoteOfSoak(sampleSoakReport(results));
  expect(annotations.split('\n')).toHaveLength(2);
  expect(summary).not.toMatch(/^::/m);
  expect(`${summary}${annotations}`.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
});
