/** Samples of the performance of a run, from what it has recorded for its charts. */
import { median, sum } from 'simple-statistics';
import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { PerformanceSamples } from '../../checker/rows/run-check.ts';
import { countsAsFault } from '../../nemesis/faults/fault-kinds.ts';
import type { MemoryReport } from '../../reports/model/memory-report.ts';
import type { RealClusterReport, VerificationUsage } from '../../reports/model/real-cluster.ts';
import type { Phase, RunReport } from '../../reports/model/run-report.ts';

/** A result has these, and so has a stored report. */
export interface RecordedRun extends Pick<RunReport, 'series' | 'phases' | 'faults' | 'nodes'> {
  readonly memory?: Pick<MemoryReport, 'levels'> | undefined;
  readonly realCluster?: RealClusterReport | undefined;
  readonly verificationUsage?: readonly VerificationUsage[];
}

/** Adjacent seconds resemble each other, so a run is divided into few and long intervals. */
const MOST_INTERVALS = 30;
const SHORTEST_INTERVAL_US = 3 * SECOND_US;

/** After a fault, clients need a moment to reconnect and to find the new leaders. */
const SETTLING_US = 5 * SECOND_US;

export function composeMeasurements(run: RecordedRun): PerformanceSamples {
  const safety = run.phases.find(({ name }) => name === 'safety');
  if (safety === undefined) return { load: [], verifications: [], serverMemory: {} };
  return {
    load: undisturbedLoad(run, safety),
    verifications: verificationsOf(run),
    serverMemory: serverMemoryOf(run, safety),
  };
}

function undisturbedLoad(run: RecordedRun, safety: Phase): PerformanceSamples['load'] {
  const { bucketUs, operations } = run.series;
  const buckets = undisturbedBuckets(run, safety);
  const successesIn = (some: readonly number[], ok: readonly number[]): number =>
    sum(some.map((bucket) => ok[bucket] ?? 0));
  const [busiest] = operations
    .map((series) => ({ ...series, total: successesIn(buckets, series.ok) }))
    .sort((a, b) => b.total - a.total);
  if (busiest === undefined) return [];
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

/** The numbers of the buckets that lie within the phase, and that no fault touches. */
function undisturbedBuckets({ series, faults }: RecordedRun, safety: Phase): number[] {
  const { bucketUs } = series;
  const first = Math.ceil(safety.fromUs / bucketUs);
  const end = Math.floor(safety.untilUs / bucketUs);
  const isDisturbed = new Uint8Array(end);
  for (const { atUs, untilUs } of faults.filter(countsAsFault)) {
    isDisturbed.fill(1, Math.floor(atUs / bucketUs), Math.ceil((untilUs + SETTLING_US) / bucketUs));
  }
  return [...isDisturbed.keys()].filter((bucket) => bucket >= first && !isDisturbed[bucket]);
}

function verificationsOf(run: RecordedRun): PerformanceSamples['verifications'] {
  const usage = run.verificationUsage ?? run.realCluster?.verifications ?? [];
  return usage.flatMap(({ ending, quotaBytes, memoryBytes: bytes, rows }) => {
    if (bytes === undefined || ending === 'interrupted') return [];
    const isLimited = ending !== 'completed' || (quotaBytes > 0 && bytes >= quotaBytes);
    return { bytes, rows: isLimited ? undefined : rows };
  });
}

/** A simulated server has only the memory that its statements track. */
function serverMemoryOf(run: RecordedRun, safety: Phase): PerformanceSamples['serverMemory'] {
  const { nodes, memory, realCluster } = run;
  const tracked = (memory?.levels ?? []).map(({ node, fromUs, consumed }) => {
    return { node, atUs: fromUs, bytes: consumed };
  });
  const resident = (realCluster?.resources ?? []).flatMap(({ atUs, servers }) =>
    Object.entries(servers).flatMap(([node, { memory: bytes }]) =>
      bytes === undefined ? [] : { node, atUs, bytes },
    ),
  );
  const kinds = new Map(nodes.map(({ name, kind }) => [name, kind]));
  const levels = [...tracked, ...resident].filter(
    ({ node, atUs }) => kinds.has(node) && atUs >= safety.fromUs && atUs < safety.untilUs,
  );
  const lengthUs = safety.untilUs - safety.fromUs;
  const intervalUs = Math.max(SHORTEST_INTERVAL_US, lengthUs / MOST_INTERVALS);
  const peaksOf = (own: typeof levels): number[] =>
    [...groupBy(own, ({ atUs }) => String(Math.floor((atUs - safety.fromUs) / intervalUs)))].map(
      ([, interval]) => interval.reduce((peak, { bytes }) => Math.max(peak, bytes), 0),
    );
  const byComponent = groupBy(levels, ({ node }) => kinds.get(node) ?? '');
  return Object.fromEntries([...byComponent].map(([component, own]) => [component, peaksOf(own)]));
}
