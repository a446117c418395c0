import { expect, test } from 'vitest';
import { countBreaches, describeEndings } from './breach-counts.ts';
import type { QuotaBreach } from './breaches.ts';

test.each<[Partial<QuotaBreach>, string]>([
  [{ wasThrottled: true }, 'was throttled and then succeeded 2 times'],
  [{ wasThrottled: false }, 'completed in memory 2 times'],
  [{ wasThrottled: true, outcome: 'interrupted' }, 'was ended by a fault or KILL 2 times'],
  [{ wasThrottled: true, outcome: 'spilled' }, 'spilled 2 times'],
])('a statement with the breaches %j %s', (facts, words) => {
  const breach = { fromUs: 0, untilUs: 1, isOfVerification: true, outcome: 'completed' } as const;
  const both = [breach, breach].map((one) => ({ ...one, ...facts }));
  expect(describeEndings(countBreaches(both, []))).toBe(words);
});
