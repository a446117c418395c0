import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { counted } from '../../../base/counted.ts';
import { formatRows, roughly } from '../../../base/full-size.ts';
import { clock } from '../../../base/virtual-time.ts';
import { scaleIn } from '../../../checker/rows/size.ts';
import { stagesOf, verificationStages } from '../../drawing/memory-growth.ts';
import { drawnVerifications } from '../../drawing/verifications.ts';
import type { MemoryReport } from '../../model/memory-report.ts';
import { countersOf } from '../../model/result-counters.ts';
import { describePanics, memoryCountersOf, PANIC } from '../../wording/panics.ts';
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
  const counters = memoryCountersOf(report.summary);
  const isOfVerification = Boolean(counters?.verification?.panicked);
  const spec = useMemo(() => {
    const own = isOfVerification ? verificationChart(drawnVerifications(report)) : undefined;
    return { ...(own ?? growthChart(memory, view.whole.toUs)), height: HEIGHT };
  }, [memory]);
  const { total = 0 } = counters?.breaches ?? {};
  const first = isOfVerification ? counters?.first : undefined;
  const scale = scaleIn(countersOf(report.summary).size);
  const panics = describePanics(report.summary);
  const title = (
    <span class="invalid">
      <ActionName action={PANIC} label={panics || 'Session panic'} />
    </span>
  );
  const stages = (first ? verificationStages(first) : stagesOf(memory)).map(
    ({ name, action, atUs, rows }, i) => (
      <span key={name}>
        {i > 0 && <span class="soft"> → </span>}
        <ActionName action={action} label={`first ${name}`} /> at{' '}
        <button type="button" class="time" onClick={() => view.moveTo(atUs)}>
          {clock(atUs)}
        </button>
        {rows !== undefined && `, with about ${formatRows(roughly(scale * rows))} rows`}
      </span>
    ),
  );
  const hint = panics && total > 0 && `in ${counted(total, 'quota breach')}`;
  return (
    <Card id="panics" title={title} hint={hint}>
      <p>
        {stages}
        {first && scale > 1 && <span class="soft"> (at full size; scale 1/{scale})</span>}
      </p>
      {view.whole.toUs >= LEAST_LEVELS * memory.levelUs && (
        <Chart spec={spec} report={report} view={whole} />
      )}
    </Card>
  );
}
