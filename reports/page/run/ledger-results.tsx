import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { clock } from '../../../base/virtual-time.ts';
import { describeOutcomes } from '../../../checker/quota/breach-counts.ts';
import type { LedgerProgress } from '../../drawing/ledger-progress.ts';
import type { MemoryReport } from '../../model/memory-report.ts';
import { examinedBy, hasPassed } from '../../summary/check-counts.ts';
import { describeBreaches } from '../../summary/coverage.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { hasMetKnownPanic } from '../../wording/panics.ts';
import { Chart } from '../charts/chart.tsx';
import type { ChartSpec } from '../charts/chart-spec.ts';
import { shareOfQuotaChart, verificationChart, withoutProvoked } from '../memory/memory-charts.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';

const HEIGHT = 190;

/** The two results of a valid ledger run: the money, and memory against the quota. */
export function LedgerResults(run: Run & { ledger: LedgerProgress }): JSX.Element {
  const { report, view, ledger } = run;
  const { memory, realCluster } = report;
  const money = useMemo(() => progressChart(ledger), [ledger]);
  const quota = useMemo(() => {
    const spec = memory
      ? shareOfQuotaChart(withoutProvoked(memory))
      : verificationChart(realCluster?.verifications);
    return spec && { ...spec, height: HEIGHT };
  }, [memory, realCluster]);
  const [title, text] = quotaResult(report);
  return (
    <div class="results">
      <Card id="money" title={passed(`Money was conserved${report.running ? ' so far' : ''}`)}>
        <p>{moneyResult(run)}</p>
        <Chart spec={money} report={report} view={view} />
      </Card>
      <Card id="quota" title={title}>
        <p>
          {text} {memory && provokedNote(memory)}
        </p>
        {quota && <Chart spec={quota} report={report} view={view} />}
      </Card>
    </div>
  );
}

const passed = (text: string) => <span class="valid">✓ {text}</span>;

function moneyResult({ report: { summary, checks } }: Run): string {
  const { ok, failed } = summary.verifications;
  const acknowledged = checks.find(({ name }) => name === 'ledger.acked-present');
  const found = acknowledged && hasPassed(acknowledged) ? examinedBy(acknowledged) : '';
  const unknown = summary.coverage?.unknownCommits ?? 0;
  const sentences = [
    `The balances summed to 0 in ${counted(ok, 'verification')}`,
    failed > 0 && `; ${count(failed)} more ended with an error and returned no total`,
    found === '' ? '.' : `. The final read found ${found}, none lost.`,
    unknown > 0 && ` ${counted(unknown, 'commit')} had an unknown outcome.`,
  ];
  return sentences.filter(Boolean).join('');
}

/** It has a tick only if the row `memory` has one. The earliest releases had no rows. */
function breachesTitle(report: Run['report'], panicked: number): JSX.Element {
  const row = rowsOfRun(report).find(({ name }) => name === 'memory');
  if (panicked === 0 && (row === undefined || row.verdict === 'valid'))
    return passed('No quota breach ended in a session panic');
  const title = hasMetKnownPanic(report.summary)
    ? 'Session panics were expected: --known-panic=expect'
    : `Memory: ${row?.lines[0] ?? counted(panicked, 'session panic')}`;
  return <span class="unknown">{title}</span>;
}

function quotaResult(report: Run['report']): [title: JSX.Element, text: string] {
  const { coverage, memory } = report.summary;
  const { outgrownAtUs } = report.remarks ?? {};
  const breaches = coverage?.breaches;
  if (breaches !== undefined && breaches.total > 0) {
    const during = `${count(breaches.duringFaults)} of them overlapped a fault`;
    const title = breachesTitle(report, breaches.panicked);
    const own = coverage?.verificationBreaches;
    if (own !== undefined && outgrownAtUs !== undefined) {
      const first = `The verification first reached its quota at ${clock(outgrownAtUs)}`;
      return [
        title,
        `${first}, and ${counted(own.total, 'time')} in total: ${describeOutcomes(own)}.`,
      ];
    }
    return [title, `${describeBreaches({ ...coverage, breaches })}. ${during}.`];
  }
  // Without counts of breaches, the actions show that there were some.
  const actions = Object.values(memory?.actions ?? {}).reduce((sum, times) => sum + times, 0);
  if (breaches === undefined && actions > 0) {
    return [
      passed('No session panic'),
      `Statements triggered ${counted(actions, 'quota action')}.`,
    ];
  }
  return [
    <span class="soft">– The memory quota was not exercised</span>,
    'No statement was seen to reach a quota, so this run says nothing about spills, ' +
      'cancellations or session panics.',
  ];
}

function provokedNote(memory: MemoryReport): string {
  const hasProvoked = withoutProvoked(memory).actions.length < memory.actions.length;
  return hasProvoked ? 'Provoked breaches have a chart of their own, under Memory.' : '';
}

function progressChart({ atUs, transfers, verifications }: LedgerProgress): ChartSpec {
  const points = (ok: boolean) =>
    verifications.filter((one) => one.ok === ok).map((one) => ({ ...one, value: one.transfers }));
  const marks = [
    { name: 'verified: sum is 0', colour: '--green', symbol: '●', points: points(true) },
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
