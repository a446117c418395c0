import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { busiest } from '../../drawing/page-data.ts';
import { tileRows } from '../../summary/result-tiles.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { isLedger } from '../../summary/run-subjects.ts';
import { Chart } from '../charts/chart.tsx';
import { throughputChart } from '../charts/operation-charts.tsx';
import { OperatorEndings } from '../findings/coverage-matrix.tsx';
import { hasVerifications, Verifications } from '../memory/verifications.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { Remarks } from '../parts/result-rows.tsx';
import { ResultTiles } from '../parts/tiles.tsx';
import { View } from '../time/view.ts';
import { Findings } from './findings.tsx';
import { Notes } from './notes.tsx';

const HEIGHT = 265;

/** The first tab of a run without a failure: its tiles and one chart. */
export function Overview(run: Run): JSX.Element {
  const { report } = run;
  const { contract, commands } = report;
  // The chart of the verifications has the row about their size as its caption.
  const rows = rowsOfRun(report).filter(({ name }) => name !== 'size' || !hasVerifications(report));
  const { tiles, remarks } = tileRows(rows);
  const [next] = commands;
  return (
    <>
      <ResultTiles tiles={tiles} />
      <Notes {...run} />
      <Findings {...run} />
      {contract && isSearch(report) ? <OperatorEndings {...contract} /> : <MainChart {...run} />}
      {next && (
        <Card id="next" title={next.purpose}>
          <CopyableCommand command={next.command} purpose="the next command" />
        </Card>
      )}
      <Remarks rows={remarks} />
    </>
  );
}

/** In the ledger the search is one client of many, so its statements are not the main picture. */
function isSearch({ summary, contract }: Run['report']): boolean {
  return !isLedger(summary) && (contract?.matrix.length ?? 0) > 0;
}

/** The ledger's verifications against their quota, or else the throughput. */
function MainChart(run: Run): JSX.Element {
  if (!hasVerifications(run.report)) return <Throughput {...run} />;
  return <Verifications {...run} id="main-chart" axis="time" />;
}

function Throughput({ report, operations, view }: Run): JSX.Element | null {
  const spec = useMemo(() => {
    const series = operations[busiest(operations, report.phases)];
    return series && { ...throughputChart(series, report.phases), height: HEIGHT };
  }, [report]);
  const toUs = Math.min(view.whole.toUs, 1.04 * (spec?.atUs.at(-1) || view.whole.toUs));
  // No client runs during the setup, which would look like an outage.
  const fromUs = report.phases.find(({ name }) => name === 'safety')?.fromUs ?? 0;
  const own = useMemo(() => new View({ fromUs, toUs }, view.cursor), [view]);
  if (spec === undefined) return null;
  return (
    <Card id="main-chart" title="Throughput">
      <Chart spec={spec} report={report} view={own} />
    </Card>
  );
}
