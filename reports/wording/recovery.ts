/** Wording for the recovery of the simulated cluster from its faults. */

import { count, counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';

/**
 * `requests waited for 2 of 11 leader elections (10.8 s to 14.1 s)`. The time
 * without a leader is not given: for an idle region it is minutes, and delays nobody.
 */
export function describeLeaderWaits({
  leaderless,
  leaderWaits: waits,
}: Pick<ClusterCounters, 'leaderless' | 'leaderWaits'>): string {
  if (leaderless.count === 0) return 'no leader election after a store failure';
  const elections = counted(leaderless.count, 'leader election');
  if (waits === undefined) return `${elections} after a store failure`;
  if (waits.count === 0) return `${elections} in idle regions, no request waited`;
  const which = waits.count === leaderless.count ? '' : `${count(waits.count)} of `;
  const others = which === '' ? '' : ', the rest were in idle regions';
  return `requests waited for ${which}${elections} (${durationRange(waits)})${others}`;
}

/** `1 TSO outage (6.3 s)`. */
export function describeTsoOutages({ withoutTso }: Pick<ClusterCounters, 'withoutTso'>): string {
  if (withoutTso.count === 0) return 'no TSO outages';
  return `${counted(withoutTso.count, 'TSO outage')} (${durationRange(withoutTso)})`;
}

/** `10.4 s to 19.7 s, median 14.2 s`; the median is omitted if it adds nothing. */
function durationRange(durations: ClusterCounters['withoutTso']): string {
  const { shortestUs, medianUs, longestUs } = durations;
  if (durations.count === 1) return span(longestUs);
  const median = durations.count > 2 ? `, median ${span(medianUs)}` : '';
  return `${span(shortestUs)} to ${span(longestUs)}${median}`;
}
