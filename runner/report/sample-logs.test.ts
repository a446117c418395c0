import { expect, test } from 'vitest';
import { LogSample } from '../store/log-sample.ts';
import { sampleLogs } from './sample-logs.ts';

test('a long log keeps every rare message, and frequent ones from all over the run', () => {
  const sample = new LogSample();
  for (let atUs = 0; atUs < 100_000; atUs++) {
    const line = atUs % 33_333 === 7 ? `[WARN] cancelled ${atUs}` : `[INFO] slow request ${atUs}`;
    sample.add({ atUs, node: 'tidb-0', line });
  }
  expect(sample.lines().length).toBeLessThanOrEqual(4000);
  const { logs, logsOmitted } = sampleLogs(sample, 20);
  const times = logs.map(({ atUs }) => atUs);
  expect([logs.length, logsOmitted]).toEqual([20, 99_980]);
  expect(times).toEqual(expect.arrayContaining([7, 33_340, 66_673]));
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(90_000);
});
