import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ChartedRun } from '../../comparison/comparison-data.ts';
import { toLanes } from '../../drawing/timeline-lanes.ts';
import type { ResultComparison } from '../../model/comparison.ts';
import { Chart } from '../charts/chart.tsx';
import type { ChartSpec } from '../charts/chart-spec.ts';
import { latencyChart, throughputChart } from '../charts/operation-charts.tsx';
import { Timeline } from '../charts/timeline.tsx';
import { endingsChart, verificationChart } from '../memory/memory-charts.ts';
import { Section } from '../parts/section.tsx';
import { View } from '../time/view.ts';
import { ZoomButtons } from '../time/zoom-buttons.tsx';

interface ComparedChartsProps {
  readonly runs: readonly ChartedRun[];
  readonly comparison: ResultComparison;
}

const SIDES = ['A', 'B'] as const;

const CHARTS: readonly ((run: ChartedRun) => ChartSpec | undefined)[] = [
  (run) =>
    run.memory
      ? endingsChart(run.memory, run.verifications, endOf(run))
      : verificationChart(run.verifications),
  ({ operations, phases }) => operations && throughputChart(operations, phases),
  ({ operations }) => operations && latencyChart(operations),
];

/** Each chart of A above that of B, on one time axis and one scale. */
export function ComparedCharts({ runs, comparison }: ComparedChartsProps): JSX.Element {
  const view = useMemo(
    () => new View({ fromUs: 0, toUs: Math.max(1, ...runs.map(endOf)) }),
    [runs],
  );
  const pairs = useMemo(() => CHARTS.map((chartOf) => onOneScale(runs.map(chartOf))), [runs]);
  const lanes = useMemo(() => runs.map((run) => toLanes({ ...run, operations: [] })), [runs]);
  const titles = [comparison.a.title, comparison.b.title];
  const chartsOf = (specs: readonly (ChartSpec | undefined)[]) =>
    runs.map((run, at) => specs[at] && <Chart spec={specs[at]} report={run} view={view} />);
  return (
    <Section id="charts" title="Both runs over time" tools={<ZoomButtons view={view} />}>
      {pairs
        .filter((specs) => specs.some(Boolean))
        .map((specs) => (
          <div class="card">{chartsOf(specs)}</div>
        ))}
      <div class="card">
        {lanes.map((own, at) => [
          <h3>
            {SIDES[at]}: the faults of {titles[at]}
          </h3>,
          <Timeline
            view={view}
            lanes={own}
            label={`timeline of nodes and faults of ${SIDES[at]}`}
            violationUs={runs[at]?.firstViolation?.atUs}
          />,
        ])}
      </div>
    </Section>
  );
}

function endOf({ phases }: ChartedRun): number {
  return Math.max(0, ...phases.map(({ untilUs }) => untilUs));
}

function onOneScale(specs: readonly (ChartSpec | undefined)[]): (ChartSpec | undefined)[] {
  const reach = Math.max(...specs.map((spec) => (spec ? highestOf(spec) : 0)));
  return specs.map((spec, at) => spec && { ...spec, name: `${SIDES[at]}: ${spec.name}`, reach });
}

function highestOf({ lines, marks = [], limit = Infinity }: ChartSpec): number {
  const values = [
    ...lines.flatMap((line) => line.values),
    ...marks.flatMap(({ points }) => points.map(({ value }) => value)),
  ];
  return Math.min(
    limit,
    values.reduce<number>((most, value) => Math.max(most, value ?? 0), 0),
  );
}
