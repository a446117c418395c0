import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { state } from '../../../checker/figures/state.ts';
import type { LedgerProgress } from '../../drawing/ledger-progress.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { asSentence } from '../../wording/wording.ts';
import { Chart } from '../charts/chart.tsx';
import type { ChartSpec } from '../charts/chart-spec.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';

const HEIGHT = 190;

/** The transfers and the verifications of a ledger whose money was conserved. */
export function Money(run: Run & { ledger: LedgerProgress }): JSX.Element {
  const { report, view, ledger } = run;
  const spec = useMemo(() => progressChart(ledger), [ledger]);
  return (
    <Card id="money" title="Money">
      <p>{moneyResult(report)}</p>
      <Chart spec={spec} report={report} view={view} />
    </Card>
  );
}

function moneyResult(report: Run['report']): string {
  const { counters, verifications } = report.summary;
  // The runs of the first releases have no rows.
  if (counters.rows === undefined) {
    const money = { transfers: 0, otherOperations: 0, verifications: verifications.ok };
    return asSentence(state('totals', { money }));
  }
  const { lines = [], details = [] } = rowsOfRun(report).find(({ name }) => name === 'money') ?? {};
  return asSentence([...lines, ...details].join('; '));
}

function progressChart({ atUs, transfers, verifications }: LedgerProgress): ChartSpec {
  const points = (ok: boolean) =>
    verifications.filter((one) => one.ok === ok).map((one) => ({ ...one, value: one.transfers }));
  const marks = [
    { name: 'verified: sum is 0', colour: '--good', symbol: '●', points: points(true) },
    { name: 'no total', colour: '--soft', symbol: '○', points: points(false) },
  ];
  return {
    name: 'Transfers and verifications',
    kind: 'count',
    height: HEIGHT,
    atUs,
    stepped: false,
    lines: [{ name: 'committed transfers', colour: '--blue', values: transfers, filled: true }],
    marks: marks.filter((kind) => kind.points.length > 0),
  };
}
