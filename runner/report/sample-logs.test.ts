import { expect, test } from 'vitest';
import { windowOf } from '../store/log-files.ts';
import { sampleLogs } from './sample-logs.ts';

test('a long log keeps every rare message, and frequent ones from all over the run', () => {
  const lines = Array.from({ length: 1000 }, (_, atUs) => {
    const line = atUs % 333 === 7 ? `[WARN] cancelled ${atUs}` : `[INFO] slow request ${atUs}`;
    return { atUs, node: 'tidb-0', line };
  });
  const { logs, logsOmitted } = sampleLogs({ window: () => windowOf(lines, Infinity) }, 20);
  const times = logs.map(({ atUs }) => atUs);
  expect([logs.length, logsOmitted]).toEqual([20, 980]);
  expect(times).toEqual(expect.arrayContaining([7, 340, 673]));
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(900);
});
