import { expect, test } from 'vitest';
import { ExperimentQuotas } from './experiment-quotas.ts';

test.each([
  ['far above', 120, 1500, 1600],
  ['below', 1700, 900, 1000],
])('an experiment finds a narrow range of spills %s the failed quota', (_, failed, least, most) => {
  const quotas = new ExperimentQuotas(failed, 1800);
  const tried = Array.from({ length: 12 }, () => {
    const bytes = quotas.next();
    const unlessCancelled = bytes > most ? 'completed' : 'spilled';
    quotas.observe(bytes, bytes < least ? 'cancelled' : unlessCancelled);
    return bytes;
  });
  expect(tried.filter((bytes) => bytes === failed)).toHaveLength(6);
  expect(tried.at(-1)).toBeGreaterThanOrEqual(least);
  expect(tried.at(-1)).toBeLessThanOrEqual(most);
});
