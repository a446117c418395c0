import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../../../base/counted.ts';
import { mostUnderFaults } from '../../drawing/downsample.ts';
import { busiest, type PageData, type PageSeries, timesOf } from '../../drawing/page-data.ts';
import type { Phase } from '../../model/run-report.ts';
import type { View } from '../time/view.ts';
import { Chart } from './chart.tsx';
import type { ChartSpec } from './chart-spec.ts';

/** Throughput and latency of one kind of operation, which the reader chooses. */
export function OperationCharts({
  report,
  operations,
  view,
}: PageData & { view: View }): JSX.Element {
  const [chosen, choose] = useState(busiest(operations, report.phases));
  const series = operations[chosen];
  const specs = useMemo(
    () => series && [throughputChart(series, report.phases), latencyChart(series)],
    [series, report],
  );
  if (series === undefined) return <p class="soft">No operation completed.</p>;
  return (
    <div>
      <div class="picker">
        {operations.map((one, i) => (
          <button key={one.f} type="button" aria-pressed={i === chosen} onClick={() => choose(i)}>
            {one.f}
          </button>
        ))}
        {isThinned(series) && (
          <span class="soft">
            {count(series.bucketDeltas.length)} of {count(series.bucketsMeasured)} measured points
            shown, including every peak and all points around the failure
          </span>
        )}
      </div>
      {specs?.map((spec) => (
        <Chart key={spec.name} spec={spec} report={report} view={view} />
      ))}
    </div>
  );
}

function isThinned(series: PageSeries): boolean {
  return series.bucketDeltas.length < series.bucketsMeasured;
}

export function throughputChart(series: PageSeries, phases: readonly Phase[]): ChartSpec {
  const atUs = timesOf(series, 0);
  const most = mostUnderFaults({ atUs, bucketUs: series.bucketUs, rates: series.ok }, phases);
  return {
    ...(most === 0 ? {} : { limit: most }),
    name: `${series.f}: completed per second`,
    kind: 'count',
    atUs,
    stepped: !isThinned(series),
    lines: [
      { name: 'succeeded', colour: '--blue', values: series.ok, filled: true },
      { name: 'failed', colour: '--brown', values: series.fail },
      { name: 'outcome unknown', colour: '--pink', values: series.info },
    ].filter(({ values }) => values === series.ok || values.some((rate) => rate > 0)),
  };
}

export function latencyChart(series: PageSeries): ChartSpec {
  return {
    name: `${series.f}: latency of successful operations (log scale)`,
    kind: 'latency',
    atUs: timesOf(series, 0.5),
    stepped: false,
    lines: [
      { name: 'median', colour: '--blue', values: series.p50Us },
      { name: 'p99', colour: '--brown', values: series.p99Us },
      { name: 'max', colour: '--pink', values: series.maxUs },
    ],
  };
}
