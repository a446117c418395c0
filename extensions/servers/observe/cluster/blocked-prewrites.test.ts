import { expect, test } from 'vitest';
import { SECOND_US } from '../../../../base/time-units.ts';
import { BlockedPrewrites } from './blocked-prewrites.ts';

/** The sums of client-go's `TiKVBackoffHistogram`, in the text format of Prometheus. */
function scrape(seconds: number): string {
  return [
    '# TYPE tidb_tikvclient_backoff_seconds histogram',
    `tidb_tikvclient_backoff_seconds_sum{type="tikvLockFast"} ${500 + 50 * seconds}`,
    `tidb_tikvclient_backoff_seconds_sum{type="txnLock"} ${seconds}`,
    `tidb_tikvclient_backoff_seconds_count{type="txnLock"} ${10 * seconds}`,
  ].join('\n');
}

/** The scrapes of all nodes, 10 s apart. Returns for how long after the last one a wait counts. */
function blockedSeconds(...rounds: (number | undefined)[][]): number {
  const blocked = new BlockedPrewrites(10 * SECOND_US);
  let nowUs = 0;
  for (const round of rounds) {
    nowUs += 10 * SECOND_US;
    for (const [node, seconds] of round.entries())
      blocked.add(node, seconds === undefined ? '' : scrape(seconds), nowUs);
  }
  return Math.max(0, blocked.untilUs - nowUs) / SECOND_US;
}

test.each<[string, (number | undefined)[][], number]>([
  ['waits before the first scrape do not count', [[70]], 0],
  ['only the growth of the sum counts', [[70], [72.5]], 2.5],
  ['a wait ends if the sum stays the same', [[0], [8], [8]], 0],
  [
    'the waits of all nodes add up',
    [
      [0, 0],
      [2, 3],
    ],
    5,
  ],
  ['long waits do not count for later intervals', [[0], [600]], 10],
  ['a failed scrape changes nothing', [[5], [undefined], [6]], 1],
  ['a restarted node counts from zero', [[70], [3]], 3],
])('of blocked prewrites, %s', (_, rounds, seconds) => {
  expect(blockedSeconds(...rounds)).toBe(seconds);
});
