import { describe, expect, it } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { RegionCounters } from '../../cluster/inspect/region-counters.ts';
import type { RegionInfo } from '../../cluster/tikv/request.ts';
import { describeLeaderWaits, describeTsoOutages } from './recovery.ts';

const [BUSY, IDLE] = [{ id: 1 } as RegionInfo, { id: 2 } as RegionInfo];

/** Both regions lose their leader at 10 s. The busy one elects at 22 s, the idle one at 310 s. */
function countsAfterKill(requestSeconds: readonly number[]) {
  let seconds = 0;
  const counters = new RegionCounters(() => seconds * SECOND_US);
  for (const region of [BUSY, IDLE]) counters.elected(region, 1, 0);
  counters.notLeader(IDLE);
  seconds = 10;
  counters.storeDied(0);
  for (seconds of requestSeconds) counters.notLeader(BUSY);
  seconds = 22;
  counters.elected(BUSY, 2, 1);
  seconds = 310;
  counters.elected(IDLE, 2, 1);
  return counters.counts;
}

describe('the recovery line', () => {
  it('gives the time that requests waited, not the time that idle regions had no leader', () => {
    expect(describeLeaderWaits(countsAfterKill([11, 15]))).toBe(
      'requests waited for 1 of 2 leader elections (11 s), the rest were in idle regions',
    );
  });

  it('gives no duration if no request waited', () => {
    expect(describeLeaderWaits(countsAfterKill([]))).toBe(
      '2 leader elections in idle regions, no request waited',
    );
  });

  it('gives no duration for an older run, which did not measure the waits', () => {
    const { leaderless } = countsAfterKill([11]);
    expect(describeLeaderWaits({ leaderless })).toBe('2 leader elections after a store failure');
  });

  it('gives the range and the median of several outages', () => {
    const withoutTso = { count: 3, shortestUs: 500_000, medianUs: 5e6, longestUs: 61e6 };
    expect(describeTsoOutages({ withoutTso })).toBe(
      '3 TSO outages (500 ms to 1 min 01 s, median 5 s)',
    );
  });
});
