import { expect, test } from 'vitest';
import { describeLogExtent } from './log-extent.ts';

const logs = [9_200_000, 10_700_000].map((atUs) => ({ atUs, node: 'tidb-0', line: '' }));

test('a page names the window of a violation as covered only if it has all its log lines', () => {
  const around = { fromUs: 0, untilUs: 15_000_000 };
  expect([0, 1888].map((logsOmitted) => describeLogExtent({ logs, logsOmitted }, around))).toEqual([
    '2 lines from 0:00:00 to 0:00:15. The run folder has the lines before and after that.',
    '2 lines from 0:00:09.200 to 0:00:10.700. ' +
      'The run folder has 1,888 more from 0:00:00 to 0:00:15, and the lines before and after that.',
  ]);
});

test('the log lines of a run without a violation are a sample of the whole run', () => {
  const text = describeLogExtent({ logs, logsOmitted: 7 }, undefined);
  expect(text).toContain('2 lines of the whole run, with frequent messages sampled.');
});
