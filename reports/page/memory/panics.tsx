import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { describeSize } from '../../../checker/rows/size.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import type { MemoryReport } from '../../model/memory-report.ts';
import { countersOf } from '../../model/result-counters.ts';
import { hasPanickedVerification } from '../../summary/run-subjects.ts';
import { describePanics, PANIC } from '../../wording/panics.ts';
import { Chart } from '../charts/chart.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { View } from '../time/view.ts';
import { ActionName } from './actions.tsx';
import { growthChart, verificationChart } from './memory-charts.ts';

/** A shorter run has too few measurements for a curve. */
const LEAST_LEVELS = 6;
/** The first screen must also have room for the statement that panicked. */
const HEIGHT = 120;

/** How many statements panicked, and how memory approached the quota over the whole run. */
export function Panics({ report, view, memory }: Run & { memory: MemoryReport }): JSX.Element {
  // The other charts open zoomed in on the failure.
  const whole = useMemo(() => new View(view.whole, view.cursor), [view]);
  const isOfVerification = hasPanickedVerification(report.summary);
  const spec = useMemo(() => {
    const own = isOfVerification ? verificationChart(drawnVerifications(report)) : undefined;
    return { ...(own ?? growthChart(memory, view.whole.toUs)), height: HEIGHT };
  }, [memory]);
  const { size } = countersOf(report.summary);
  const panics = describePanics(report.summary);
  const title = (
    <span class="invalid">
      <ActionName action={PANIC} label={panics || 'Session panic'} />
    </span>
  );
  return (
    <Card id="panics" title={title}>
      {isOfVerification && size && <p>{describeSize(size).join(' ')}</p>}
      {view.whole.toUs >= LEAST_LEVELS * memory.levelUs && (
        <Chart spec={spec} report={report} view={whole} />
      )}
    </Card>
  );
}
