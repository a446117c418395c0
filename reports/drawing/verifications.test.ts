import { expect, test } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { drawnVerifications } from './verifications.ts';

test.each([
  [{ cancelled: 2, panicked: 0 }, ['cancelled']],
  [{ cancelled: 0, panicked: 2 }, ['panicked']],
  [{ cancelled: 0, panicked: 1, interrupted: 1 }, ['panicked', 'interrupted']],
])('after the breaches %o, the error of a verification is one of %o', (counts, endings) => {
  const { summary } = sampleReport({ verdict: 'valid', hours: 0.01 });
  const breaches = { total: 3, spilled: 1, duringFaults: 0, ...counts };
  const drawn = drawnVerifications({
    summary: { ...summary, counters: { memory: { breaches } } },
    verificationUsage: [
      { atUs: 1, ending: 'spilled', quotaBytes: 8 },
      { atUs: 2, ending: 'cancelled', quotaBytes: 8 },
    ],
  });
  expect(drawn.map((one) => one.endings)).toEqual([['spilled'], endings]);
});

test('a verification is drawn when it ended, if the report has that time', () => {
  const { summary } = sampleReport({ verdict: 'valid', hours: 0.01 });
  const drawn = drawnVerifications({
    summary,
    verificationUsage: [
      { atUs: 1, endedUs: 15, ending: 'cancelled', quotaBytes: 8 },
      { atUs: 20, ending: 'spilled', quotaBytes: 8 },
    ],
  });
  expect(drawn.map(({ atUs }) => atUs)).toEqual([15, 20]);
});
