import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ChartedRun } from '../../comparison/comparison-data.ts';
import { toLanes } from '../../drawing/timeline-lanes.ts';
import { Chart } from '../charts/chart.tsx';
import { type ChartSpec, highestOf } from '../charts/chart-spec.ts';
import { latencyChart, throughputChart } from '../charts/operation-charts.tsx';
import { Timeline } from '../charts/timeline.tsx';
import { endingsChart, verificationChart } from '../memory/memory-charts.ts';
import { Section } from '../parts/section.tsx';
import { View } from '../time/view.ts';
import { ZoomButtons } from '../time/zoom-buttons.tsx';

interface ComparedChartsProps {
  readonly runs: readonly ChartedRun[];
  readonly view: View;
}

const SIDES = ['A', 'B'] as const;

function memoryChart(run: ChartedRun): ChartSpec | undefined {
  const { memory, verifications } = run;
  return memory
    ? endingsChart(memory, verifications, endOf(run))
    : verificationChart(verifications);
}

const CHARTS: readonly ((run: ChartedRun) => ChartSpec | undefined)[] = [
  ({ operations, phases }) => operations && throughputChart(operations, phases),
  ({ operations }) => operations && latencyChart(operations),
];

/** One time axis and one cursor for all charts of both runs. */
export function viewOf(runs: readonly ChartedRun[]): View {
  return new View({ fromUs: 0, toUs: Math.max(1, ...runs.map(endOf)) });
}

const MEMORY_HEIGHT = 190;

/** The memory of A beside that of B, on one scale. */
export function ComparedMemory({ runs, view }: ComparedChartsProps): JSX.Element | null {
  const specs = useMemo(
    () =>
      onOneScale(runs.map(memoryChart)).map((spec) => spec && { ...spec, height: MEMORY_HEIGHT }),
    [runs],
  );
  if (!specs.some(Boolean)) return null;
  return (
    <div class="card sides">
      {runs.map((run, at) => specs[at] && <Chart spec={specs[at]} report={run} view={view} />)}
    </div>
  );
}

/** Each chart of A above that of B, on one time axis and one scale. */
export function ComparedCharts({ runs, view }: ComparedChartsProps): JSX.Element {
  const pairs = useMemo(() => CHARTS.map((chartOf) => onOneScale(runs.map(chartOf))), [runs]);
  const lanes = useMemo(() => runs.map((run) => toLanes({ ...run, operations: [] })), [runs]);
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
          <h3>The faults of {SIDES[at]}</h3>,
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
