import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { SECOND_US } from '../../../base/time-units.ts';
import { toLanes } from '../../drawing/timeline-lanes.ts';
import { situationsOfRun } from '../../summary/situations.ts';
import { standingOf } from '../../summary/standing.ts';
import { OperationCharts } from '../charts/operation-charts.tsx';
import { Timeline } from '../charts/timeline.tsx';
import { CoverageMatrix } from '../findings/coverage-matrix.tsx';
import { hasMemorySection, Memory } from '../memory/memory.tsx';
import type { Run } from '../open-run.ts';
import { Operations } from '../operations/operations.tsx';
import { Card } from '../parts/card.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { Situations } from '../parts/situations.tsx';
import type { Tab } from '../parts/tabs.ts';
import { type Term, Terms } from '../parts/terms.tsx';
import { ZoomButtons } from '../time/zoom-buttons.tsx';
import { Change } from './change.tsx';
import { Checks } from './checks.tsx';
import { Details } from './details.tsx';
import { Errors } from './errors.tsx';
import { Failure, leadsWithFindings } from './failure.tsx';
import { Faults } from './faults.tsx';
import { Findings } from './findings.tsx';
import { Money } from './ledger-progress.tsx';
import { Logs } from './logs.tsx';
import { Overview } from './overview.tsx';
import { hasClusterSection, RealCluster } from './real-cluster.tsx';
import { hasRecoverySection, Recovery } from './recovery.tsx';
import { Rerun } from './rerun.tsx';
import { hasResourcesSection, leadsWithResources, Resources } from './resources.tsx';
import { Smallest } from './smallest.tsx';
import { Workspace } from './workspace.tsx';

/** The tabs of a run. A link to a section that no tab lists leads to the first. */
export function tabsOf(run: Run): (Tab | false)[] {
  const { report, ledger, log } = run;
  const { contract, summary } = report;
  const isFailure = standingOf(report).isFinding || summary.verdict === 'invalid';
  const findings = isFailure && !leadsWithFindings(report) ? (contract?.findings ?? []) : [];
  return [
    {
      id: 'summary',
      label: 'Summary',
      draw: () => (isFailure ? <Failure {...run} /> : <Overview {...run} />),
    },
    findings.length > 0 && {
      id: 'findings',
      label: 'Findings',
      sections: findings.map(({ name }) => name),
      draw: () => <Findings {...run} />,
    },
    (report.change?.length ?? 0) > 0 && {
      id: 'change',
      label: 'Change',
      draw: () => <Change {...run} />,
    },
    {
      id: 'timeline',
      label: 'Timeline',
      sections: ['money'],
      draw: () => (
        <Workspace run={run} tab="timeline">
          <RunTimeline {...run} />
          {ledger && <Money {...run} ledger={ledger} />}
        </Workspace>
      ),
    },
    {
      id: 'faults',
      label: 'Faults',
      sections: ['downtime', 'errors'],
      draw: () => [
        hasRecoverySection(report) && <Recovery {...run} />,
        <Faults {...run} />,
        <Errors {...run} />,
      ],
    },
    memoryTab(run),
    clusterTab(run, isFailure),
    { id: 'operations', label: 'Operations', draw: () => <Operations {...run} /> },
    log.logs.length > 0 && { id: 'logs', label: 'Logs', draw: () => <Logs {...run} /> },
    {
      id: 'checks',
      label: 'Checks',
      sections: ['situations'],
      draw: () => [
        <Situations rows={situationsOfRun(report)} />,
        <Checks {...run} hasRows={!isFailure} />,
      ],
    },
    {
      id: 'reproduce',
      label: 'Reproduce',
      sections: ['smallest', 'rerun'],
      draw: () => <Reproduce {...run} />,
    },
    { id: 'details', label: 'Details', sections: ['files'], draw: () => <Details {...run} /> },
  ];
}

function memoryTab(run: Run): Tab | false {
  const { report } = run;
  const { contract, summary } = report;
  const hasCoverage = (contract?.matrix.length ?? 0) > 0;
  return (
    (hasMemorySection(report) || hasCoverage) && {
      id: 'memory',
      label: 'Memory',
      sections: hasCoverage ? ['coverage'] : [],
      draw: () => [
        hasMemorySection(report) && (
          <Workspace run={run} tab="memory">
            <Memory {...run} />
          </Workspace>
        ),
        contract && hasCoverage && (
          <CoverageMatrix {...contract} lengthUs={summary.simulatedSeconds * SECOND_US} />
        ),
      ],
    }
  );
}

function clusterTab(run: Run, isFailure: boolean): Tab | false {
  const { report } = run;
  const hasResources = hasResourcesSection(report) && !(isFailure && leadsWithResources(report));
  return (
    (hasClusterSection(report) || hasResources) && {
      id: 'cluster',
      label: 'Cluster',
      sections: hasResources ? ['resources'] : [],
      draw: () => (
        <Workspace run={run} tab="cluster">
          {hasClusterSection(report) && <RealCluster {...run} />}
          {hasResources && <Resources {...run} />}
        </Workspace>
      ),
    }
  );
}

/** The ways to run it again: in a shell, shrunk, and in this page. */
function Reproduce(run: Run): JSX.Element {
  const commands = run.report.commands.map(
    (each): Term => [each.purpose, <CopyableCommand {...each} />],
  );
  return (
    <div id="reproduce">
      <Card title="Commands">
        <Terms class="commands" terms={commands} />
      </Card>
      {run.shrunk && <Smallest {...run.shrunk} />}
      <Rerun {...run} />
    </div>
  );
}

/** The nodes and their faults, above the throughput and latency of the clients. */
function RunTimeline(run: Run): JSX.Element {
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
