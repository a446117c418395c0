import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { span } from '../../../base/virtual-time.ts';
import { busiest } from '../../drawing/page-data.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import { tileRows } from '../../summary/result-tiles.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { Chart } from '../charts/chart.tsx';
import { throughputChart } from '../charts/operation-charts.tsx';
import { OperatorEndings } from '../findings/coverage-matrix.tsx';
import { BreachEndings } from '../memory/endings.tsx';
import { verificationChart } from '../memory/memory-charts.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { Remarks } from '../parts/result-rows.tsx';
import { ResultTiles } from '../parts/tiles.tsx';
import { View } from '../time/view.ts';
import { Findings } from './findings.tsx';
import { Notes } from './notes.tsx';

const HEIGHT = 265;

/** The first tab of a run without a failure: its tiles, one chart, and what it did not test. */
export function Overview(run: Run): JSX.Element {
  const { report } = run;
  const { summary, contract, commands } = report;
  const { tiles, remarks } = tileRows(rowsOfRun(report), summary.counters);
  const { breaches, verificationBreaches } = summary.coverage ?? {};
  const [next] = commands;
  return (
    <>
      <ResultTiles tiles={tiles} />
      <Notes {...run} />
      <Findings {...run} />
      <div class="columns">
        <div>
          {contract && isSearch(report) ? (
            <OperatorEndings {...contract} />
          ) : (
            <MainChart {...run} />
          )}
          {next && (
            <Card id="next" title={next.purpose}>
              <CopyableCommand command={next.command} purpose="the next command" />
            </Card>
          )}
        </div>
        <div>
          {breaches !== undefined && breaches.total > 0 && (
            <BreachEndings breaches={breaches} ofVerification={verificationBreaches?.total} />
          )}
          <Remarks rows={remarks} tabOfGaps="checks" />
        </div>
      </div>
    </>
  );
}

/** In the ledger the search is one client of many, so its statements are not the main picture. */
function isSearch({ summary, contract }: Run['report']): boolean {
  const isLedger = summary.coverage?.verificationBreaches !== undefined;
  return !isLedger && (contract?.matrix.length ?? 0) > 0;
}

/** The ledger's verifications against their quota, or else the throughput. */
function MainChart({ report, operations, view }: Run): JSX.Element | null {
  const [title, spec] = useMemo(() => {
    const memory = verificationChart(drawnVerifications(report));
    if (memory !== undefined) return [describeGrowth(report), memory] as const;
    const series = operations[busiest(operations, report.phases)];
    return ['Throughput', series && throughputChart(series, report.phases)] as const;
  }, [report]);
  const sized = useMemo(() => spec && { ...spec, height: HEIGHT }, [spec]);
  // No verification runs while the cluster recovers, which can take a third of the run.
  const lastUs = sized?.atUs.at(-1) || view.whole.toUs;
  // Nor does a client run during the setup, which would look like an outage.
  const workload = report.phases.find(({ name }) => name === 'safety');
  const fromUs = sized?.kind === 'count' && workload ? workload.fromUs : 0;
  const own = useMemo(
    () => new View({ fromUs, toUs: Math.min(view.whole.toUs, 1.04 * lastUs) }, view.cursor),
    [view],
  );
  if (sized === undefined) return null;
  // An aggregation acts at 80 % of the quota, so this time may precede the first mark above it.
  const atUs = report.remarks?.outgrownAtUs;
  const hint = atUs !== undefined && `first quota action after ${span(atUs)}`;
  return (
    <Card id="main-chart" title={title} hint={hint}>
      <Chart spec={sized} report={report} view={own} />
    </Card>
  );
}

function describeGrowth({ remarks, summary }: Run['report']): string {
  const subject = 'The query that sums all balances';
  if (remarks?.outgrownAtUs !== undefined) return `${subject} grew into its quota`;
  const hasFitted = summary.coverage?.verificationBreaches?.total === 0;
  return hasFitted ? `${subject} stayed within its quota` : subject;
}
