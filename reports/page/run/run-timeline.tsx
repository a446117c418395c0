import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { toLanes } from '../../drawing/timeline-lanes.ts';
import { OperationCharts } from '../charts/operation-charts.tsx';
import { Timeline } from '../charts/timeline.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { ZoomButtons } from '../time/zoom-buttons.tsx';

/** The nodes and their faults, above the throughput and latency of the clients. */
export function RunTimeline(run: Run): JSX.Element {
  const { report, keyOperations, view } = run;
  const lanes = useMemo(() => toLanes({ ...report, operations: keyOperations }), [report]);
  return (
    <Card id="timeline" title="Timeline" tools={<ZoomButtons view={view} />}>
      <Timeline
        view={view}
        lanes={lanes}
        label="timeline of nodes and faults"
        violationUs={report.firstViolation?.atUs}
      />
      <OperationCharts {...run} />
    </Card>
  );
}
