import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import type { LedgerProgress } from '../../drawing/ledger-progress.ts';
import { countersOf } from '../../model/result-counters.ts';
import { hasPassed } from '../../summary/check-counts.ts';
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
      <p>{moneyResult(run)}</p>
      <Chart spec={spec} report={report} view={view} />
    </Card>
  );
}

function moneyResult({
  report: { summary, checks },
  ledger,
}: Run & { ledger: LedgerProgress }): string {
  const { ok, failed } = summary.verifications;
  const acknowledged = checks.find(({ name }) => name === 'ledger.acked-present');
  const isComplete = acknowledged !== undefined && hasPassed(acknowledged);
  // The check also examines the transfers that an aged ledger starts with.
  const transfers = ledger.transfers.at(-1) ?? 0;
  const loaded = (acknowledged?.examined ?? 0) - transfers;
  const unknown = countersOf(summary).money?.unknownCommits ?? 0;
  const sentences = [
    `The balances summed to 0 in ${counted(ok, 'verification')}`,
    failed > 0 &&
      `; ${count(failed)} more returned no total, because a fault or a memory limit ended them`,
    isComplete && `. The final read found the ${counted(transfers, 'committed transfer')}`,
    isComplete && loaded > 0 && ` and the ${count(loaded)} that were loaded before the run`,
    isComplete ? ', none lost.' : '.',
    unknown > 0 && ` ${counted(unknown, 'commit')} had an unknown outcome.`,
  ];
  return sentences.filter(Boolean).join('');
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
