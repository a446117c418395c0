import { expect, test } from 'vitest';
import { recorded } from '../../testing/recordings.ts';
import { CommitMetrics } from './commit-metrics.ts';

const [EARLIER, LATER] = [recorded('metrics-1.txt'), recorded('metrics-2.txt')];

function totalOf(...scrapes: string[]): CommitMetrics['total'] {
  const metrics = new CommitMetrics();
  for (const text of scrapes) metrics.add(0, text);
  return metrics.total;
}

test('commits count from the first scrape, and only prewrites of clients do', () => {
  expect(totalOf(EARLIER, LATER)).toMatchObject({
    twoPhase: 425 - 425,
    async: 94 - 26,
    onePhase: 16 - 9,
    prewrites: 260 - 185,
    singleRegionPrewrites: 163 - 157,
  });
});

test('a failed scrape counts nothing, and a restarted node counts from zero', () => {
  expect(totalOf('')).toBeUndefined();
  expect(totalOf(LATER, '', EARLIER)?.async).toBe(26);
});

test('a status that the lock resolver has queried counts as resolved forward or back', () => {
  const series = 'tidb_tikvclient_lock_resolver_actions_total{type="query_txn_status';
  const later = `${LATER}\n${series}"} 20\n${series}_committed"} 7\n${series}_rolled_back"} 3\n`;
  expect(totalOf(EARLIER, later)).toMatchObject({ resolvedForward: 7, resolvedBack: 3 });
});
