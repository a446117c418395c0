/** Samples of the performance of a run, from what it has recorded for its charts. */
import { median, sum } from 'simple-statistics';
import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { PerformanceSamples } from '../../checker/rows/run-check.ts';
import { countsAsFault } from '../../nemesis/faults/fault-kinds.ts';
import type { RealClusterReport, VerificationUsage } from '../../reports/model/real-cluster.ts';
import type { Phase, RunReport } from '../../reports/model/run-report.ts';

/** A result has these, and so has a stored report. */
export interface RecordedRun extends Pick<RunReport, 'series' | 'phases' | 'faults' | 'nodes'> {
  readonly realCluster?: RealClusterReport | undefined;
  readonly verificationUsage?: readonly VerificationUsage[];
}

/** Adjacent seconds resemble each other, so a run is divided into few and long intervals. */
const MOST_INTERVALS = 30;
const SHORTEST_INTERVAL_US = 3 * SECOND_US;

/** After a fault, clients need a moment to reconnect. */
const SETTLING_US = 5 * SECOND_US;

export function composeMeasurements(run: RecordedRun): PerformanceSamples {
  const safety = run.phases.find(({ name }) => name === 'safety');
  if (safety === undefined) return { load: [], verifications: [], residentBytes: [] };
  return {
    load: undisturbedLoad(run, safety),
    verifications: verificationsOf(run),
    residentBytes: residentBytesOf(run, safety),
  };
}

function undisturbedLoad(run: RecordedRun, safety: Phase): PerformanceSamples['load'] {
  const { bucketUs, operations } = run.series;
  const successesIn = (some: readonly number[], ok: readonly number[]): number =>
    sum(some.map((bucket) => ok[bucket] ?? 0));
  const [first, end] = [Math.ceil(safety.fromUs / bucketUs), Math.floor(safety.untilUs / bucketUs)];
  const [busiest] = operations
    .map((series) => ({ ...series, total: sum(series.ok.slice(first, end)) }))
    .sort((a, b) => b.total - a.total);
  if (busiest === undefined) return [];
  const buckets = undisturbedBuckets(run, busiest.ok, end).filter((bucket) => bucket >= first);
  const size = Math.ceil(
    Math.max(buckets.length / MOST_INTERVALS, SHORTEST_INTERVAL_US / bucketUs),
  );
  return Array.from({ length: Math.floor(buckets.length / size) }, (_, nth) => {
    const interval = buckets.slice(nth * size, (nth + 1) * size);
    const latenciesUs = interval.flatMap((bucket) => busiest.p50Us[bucket] ?? []);
    return {
      perSecond: (successesIn(interval, busiest.ok) * SECOND_US) / (size * bucketUs),
      latencyUs: latenciesUs.length === 0 ? undefined : median(latenciesUs),
    };
  });
}

/**
 * The numbers of the buckets that no fault touches. An election can outlast its fault by 20 s, and
 * that wait is downtime, so a fault lasts until the next success.
 */
function undisturbedBuckets(
  { series: { bucketUs }, faults }: RecordedRun,
  ok: readonly number[],
  end: number,
): number[] {
  const isDisturbed = new Uint8Array(end);
  for (const { atUs, untilUs } of faults.filter(countsAsFault)) {
    const settled = Math.ceil((untilUs + SETTLING_US) / bucketUs);
    let resumed = settled;
    while (resumed < end && !ok[resumed]) resumed++;
    // A load that never resumes has a throughput of zero.
    isDisturbed.fill(1, Math.floor(atUs / bucketUs), resumed < end ? resumed : settled);
  }
  return [...isDisturbed.keys()].filter((bucket) => !isDisturbed[bucket]);
}

function verificationsOf(run: RecordedRun): PerformanceSamples['verifications'] {
  const usage = run.verificationUsage ?? run.realCluster?.verifications ?? [];
  return usage.flatMap(({ ending, quotaBytes, memoryBytes: bytes, rows }) => {
    if (bytes === undefined || !rows || ending !== 'completed') return [];
    return quotaBytes > 0 && bytes >= quotaBytes ? [] : { bytes, rows };
  });
}

function residentBytesOf({ nodes, realCluster }: RecordedRun, safety: Phase): number[] {
  const tidbs = nodes.filter(({ kind }) => kind === 'tidb');
  const levels = (realCluster?.resources ?? [])
    .filter(({ atUs }) => atUs >= safety.fromUs && atUs < safety.untilUs)
    .flatMap(({ atUs, servers }) =>
      tidbs.flatMap(({ name }) => servers[name]?.memory ?? []).map((bytes) => ({ atUs, bytes })),
    );
  const lengthUs = safety.untilUs - safety.fromUs;
  const intervalUs = Math.max(SHORTEST_INTERVAL_US, lengthUs / MOST_INTERVALS);
  const intervals = groupBy(levels, ({ atUs }) =>
    String(Math.floor((atUs - safety.fromUs) / intervalUs)),
  );
  return [...intervals.values()].map((own) => Math.max(...own.map(({ bytes }) => bytes)));
}
