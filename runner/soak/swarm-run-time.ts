import { SECOND_US } from '../../base/time-units.ts';
import { formatDuration, parseDuration } from '../settings/duration.ts';
import { parseRange, type Scalar } from '../settings/scalar.ts';

/** An inclusive range of run times, in virtual µs. */
export interface RunTimeRange {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Short runs find as much per CPU second as long ones, and lose less if a worker fails. */
export const SHORT_RUNS: RunTimeRange = { fromUs: 30 * SECOND_US, toUs: 120 * SECOND_US };

/**
 * The load of these runs is bounded, so even the longest cost only seconds. Overlapping faults can
 * keep the cluster down throughout, so it ends before the ledger's verification bound of 15 min.
 */
export const ANY_RUNS: RunTimeRange = { fromUs: 4 * SECOND_US, toUs: 780 * SECOND_US };

/** Real servers run on wall time, and most faults last one to three minutes. */
export const REAL_RUNS: RunTimeRange = { fromUs: 60 * SECOND_US, toUs: 300 * SECOND_US };

/** Two rounds of `mix`. Setting up, healing and auditing add up to a minute to each seed. */
export const LOCAL_RUNS: RunTimeRange = { ...REAL_RUNS, fromUs: 240 * SECOND_US };

/** The case `memory` takes minutes to reach the rounds in which it reconfigures a real server. */
export const REAL_SEARCHES: RunTimeRange = { fromUs: 300 * SECOND_US, toUs: 600 * SECOND_US };

/** Among other cases. With the start of its cluster, a search ends within ten minutes. */
export const LOCAL_SEARCHES: RunTimeRange = { fromUs: 420 * SECOND_US, toUs: 480 * SECOND_US };

/** `30s..5m`, or one duration. */
export const RUN_TIME_RANGE: Scalar<RunTimeRange> = {
  expected: 'a duration such as 5m, or a range such as 30s..5m, of at least 1s',
  parse(text) {
    const range = parseRange(text, parseDuration);
    if (range === undefined) return undefined;
    const [fromUs, toUs] = range;
    return fromUs >= SECOND_US && fromUs <= toUs ? { fromUs, toUs } : undefined;
  },
};

/** The inverse of {@link RUN_TIME_RANGE}. */
export function formatRunTime({ fromUs, toUs }: RunTimeRange): string {
  const from = formatDuration(fromUs);
  return fromUs === toUs ? from : `${from}..${formatDuration(toUs)}`;
}
