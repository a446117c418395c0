import type { ComponentChildren, JSX } from 'preact';
import { clockMs, span } from '../../../base/virtual-time.ts';
import type { RetracedStep } from '../../model/retraced.ts';
import type { SequenceNote } from '../../model/sequence.ts';
import { short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { useObserved } from '../parts/observable.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';

/** The transactions of the failure in full. Pressing a statement moves the cursor to its end. */
export function Statements({ report, view, rows }: Run): JSX.Element | null {
  const cursor = useObserved(view.cursor);
  const steps = report.retraced?.steps ?? [];
  if (steps.length === 0) return null;
  const atUs = cursor?.atUs ?? -1;
  // A client sends its next statement at the very time at which the previous one ends.
  const isAtStart = rows[cursor?.event ?? -1]?.part === 'request';
  const ending = isAtStart ? undefined : steps.find(({ untilUs }) => untilUs === atUs);
  const current = ending ?? steps.findLast((step) => step.atUs <= atUs);
  const start = (step: RetracedStep) => (
    <button type="button" class="time" aria-pressed={step === current}>
      {clockMs(step.atUs)}
    </button>
  );
  const sql = (step: RetracedStep) => <code title={step.sql}>{short(step.sql)}</code>;
  const faults = (report.sequence?.events ?? []).filter(
    (event): event is SequenceNote => event.kind === 'fault',
  );
  const columns: Columns<RetracedStep> = [
    ['at', 'tight', start],
    ['client', 'tight', ({ who, node }) => `${who}, ${node}`],
    ['statement and result', 'wide', (step) => [sql(step), eventsOf(step, faults)]],
    ['took', 'num tight', (step) => span(step.untilUs - step.atUs)],
  ];
  const rowProps = (step: RetracedStep) => ({
    class: step === current ? 'pressable current' : 'pressable',
    onClick: () => view.moveTo(step.untilUs),
  });
  return (
    <Card id="statements" title="Statements" hint="Select one to see the data after it.">
      <ScrollBox label="Statements">
        <Table class="stack" columns={columns} rows={steps} rowProps={rowProps} />
      </ScrollBox>
    </Card>
  );
}

/** Maximum number of replica responses shown with a statement. */
const REPLICAS = 3;

/** The result of a statement and the events that explain it, in order of time. */
function eventsOf(step: RetracedStep, faults: readonly SequenceNote[]): ComponentChildren {
  const { atUs, untilUs, answer, failed, requests } = step;
  const overlapping = faults.filter(
    (fault) => failed && fault.atUs <= untilUs && (fault.untilUs ?? fault.atUs) >= atUs,
  );
  const served = [
    ...requests.filter(({ sign }) => sign === 'odd' || (failed && sign === 'commit')),
    ...requests.filter(({ sign }) => sign === 'replica').slice(0, REPLICAS),
  ];
  const look = failed ? 'invalid' : '';
  if (overlapping.length + served.length === 0) return <span class={look}> → {short(answer)}</span>;
  const line = (us: number, text: string, style: string) =>
    [us, <div class={style}>{`${clockMs(us)} ${short(text)}`}</div>] as const;
  const lines = [
    ...overlapping.map((one) => line(one.atUs, `fault: ${one.text}`, 'unknown')),
    ...served.map((one) =>
      line(one.atUs, `${one.store} ${one.text}`, one.sign === 'odd' ? 'invalid' : ''),
    ),
    line(untilUs, answer, look),
  ];
  return lines.sort(([a], [b]) => a - b).map(([, element]) => element);
}
