import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { describeSize } from '../../../checker/rows/size.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import { VERIFICATIONS_DRAWN } from '../../model/memory-report.ts';
import { countersOf } from '../../model/result-counters.ts';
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
  const { size } = countersOf(report.summary);
  const hasRows = hasRowsAxis(verifications);
  const tools = AXES.map((name) => (
    <button key={name} type="button" aria-pressed={name === chosen} onClick={() => choose(name)}>
      by {name}
    </button>
  ));
  return (
    <Card
      id={id}
      title="How large a table fits the memory quota"
      hint={`${verifications.length < VERIFICATIONS_DRAWN ? 'The chart has' : 'The chart has a sample of'} the executions of one query, and no other statement.`}
      tools={hasRows && tools}
    >
      {size && <p>{describeSize(size).join(' ')}</p>}
      {hasRows && chosen === 'rows' ? (
        <RowsChart verifications={verifications} size={size} height={HEIGHT} />
      ) : (
        <Chart spec={spec} report={report} view={own} />
      )}
    </Card>
  );
}
