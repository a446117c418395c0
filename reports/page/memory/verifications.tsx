import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../../../base/counted.ts';
import { totalOf } from '../../../checker/counters.ts';
import { verificationEndings } from '../../../checker/quota/pressure-counts.ts';
import { describeGrowth } from '../../../checker/rows/memory.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import { memoryCountersOf } from '../../wording/panics.ts';
import { Chart } from '../charts/chart.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { View } from '../time/view.ts';
import { verificationChart } from './memory-charts.ts';
import { hasRowsAxis, RowsChart } from './rows-chart.tsx';

const HEIGHT = 265;
const AXES = ['time', 'rows'] as const;

interface VerificationsProps extends Run {
  readonly id: string;
  /** The axis with which it opens. */
  readonly axis: (typeof AXES)[number];
}

export function hasVerifications(report: Run['report']): boolean {
  return verificationChart(drawnVerifications(report)) !== undefined;
}

/** The ledger's verifications against their quota, over time or over the size of the table. */
export function Verifications({ id, axis, report, view }: VerificationsProps): JSX.Element | null {
  const [chosen, choose] = useState(axis);
  const verifications = useMemo(() => drawnVerifications(report), [report]);
  const spec = useMemo(() => {
    const chart = verificationChart(verifications);
    return chart && { ...chart, height: HEIGHT };
  }, [verifications]);
  // No verification runs while the cluster recovers, which can take a third of the run.
  const toUs = Math.min(view.whole.toUs, 1.04 * (spec?.atUs.at(-1) || view.whole.toUs));
  const own = useMemo(() => new View({ fromUs: 0, toUs }, view.cursor), [view]);
  if (spec === undefined) return null;
  const counters = memoryCountersOf(report.summary);
  const endings = verificationEndings(counters ?? {});
  const [growth, ...consequences] = counters ? describeGrowth(counters) : [];
  const all = totalOf(endings);
  const hint =
    verifications.length < all && `${count(verifications.length)} of ${count(all)} drawn`;
  const hasRows = hasRowsAxis(verifications);
  const tools = AXES.map((name) => (
    <button key={name} type="button" aria-pressed={name === chosen} onClick={() => choose(name)}>
      by {name}
    </button>
  ));
  return (
    <Card
      id={id}
      title={titleOf(counters?.verification?.total)}
      hint={hint}
      tools={hasRows && tools}
    >
      {growth && <p>{`T${growth.slice(1)} ${consequences.join('; ')}.`}</p>}
      {hasRows && chosen === 'rows' ? (
        <RowsChart
          verifications={verifications}
          first={counters?.first ?? {}}
          failure={endings.panicked ? 'panic' : 'cancellation'}
          height={HEIGHT}
        />
      ) : (
        <Chart spec={spec} report={report} view={own} />
      )}
    </Card>
  );
}

function titleOf(breaches: number | undefined): string {
  const subject = 'The query that sums all balances';
  if (breaches === undefined) return subject;
  return `${subject} ${breaches > 0 ? 'grew into' : 'stayed within'} its quota`;
}
