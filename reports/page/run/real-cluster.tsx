import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { commitLines, type SampledLine, storeLines } from '../../drawing/cluster-series.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import type { ClusterSample } from '../../model/real-cluster.ts';
import { clusterFacts } from '../../wording/real-cluster.ts';
import { Chart } from '../charts/chart.tsx';
import { type ChartSpec, inColours } from '../charts/chart-spec.ts';
import { verificationChart } from '../memory/memory-charts.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';

export function hasClusterSection(report: Run['report']): boolean {
  const hasVerifications =
    report.realCluster !== undefined && drawnVerifications(report).length > 0;
  return clusterFacts(report.summary.servers).length > 0 || hasVerifications;
}

/** The versions, regions and commits of real servers. */
export function RealCluster({ report, view }: Run): JSX.Element {
  const { realCluster, summary } = report;
  const specs = useMemo(() => {
    const verification = verificationChart(drawnVerifications(report));
    return [...(verification ? [verification] : []), ...chartsOf(realCluster?.samples ?? [])];
  }, [report]);
  return (
    <Card id="cluster" title="Cluster">
      {clusterFacts(summary.servers).map(([name, text]) => (
        <p key={name}>
          <span class="soft">{name}:</span> {text}
        </p>
      ))}
      {specs.map((spec) => (
        <Chart key={spec.name} spec={spec} report={report} view={view} />
      ))}
    </Card>
  );
}

function chartsOf(samples: readonly ClusterSample[]): ChartSpec[] {
  const chart = (name: string, lines: readonly SampledLine[]): ChartSpec => ({
    name,
    kind: 'count',
    atUs: samples.map(({ atUs }) => atUs),
    stepped: true,
    lines: inColours(lines),
  });
  return [
    chart('Leaders of the workload’s regions on each store', storeLines(samples, 'leaders')),
    chart('Regions of the workload on each store', storeLines(samples, 'regions')),
    chart('Commits per second by protocol, including TiDB’s own', commitLines(samples)),
  ].filter(({ lines }) => lines.length > 0);
}
