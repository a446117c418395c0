import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { PageData } from '../page-data.ts';
import { faultOf, joinPlan, type PlanOutcome, rowsAround } from '../text/plan-outcome.ts';
import { clock, span } from '../virtual-time.ts';
import type { View } from './charts/view.tsx';
import { type Columns, Section, Table } from './parts.tsx';

/** Rows shown initially. A day has hundreds of faults, and few of them matter. */
const ROWS_SHOWN = 100;

/** The fault plan with the outcome of each fault. Clicking a time zooms the timeline to it. */
export function PlanTable({ report, view }: PageData & { view: View }): JSX.Element {
  const [all, showAll] = useState(false);
  const rows = joinPlan(report.plan, report.faults);
  const limit = all ? rows.length : ROWS_SHOWN;
  const shown = rowsAround(rows, report.firstViolation?.atUs ?? 0, limit);
  const hint = `${rows.length || 'none'} planned`;
  const tools = shown.length < rows.length && (
    <button type="button" onClick={() => showAll(true)}>
      Show all; {shown.length} shown
    </button>
  );
  return (
    <Section class="screen-only" title="Faults" hint={hint} tools={tools}>
      <div class="scroll">
        {rows.length > 0 && <Table columns={columnsOn(view)} rows={shown} />}
      </div>
    </Section>
  );
}

function columnsOn(view: View): Columns<PlanOutcome> {
  const start = (row: PlanOutcome) => {
    const { atUs, untilUs } = faultOf(row);
    const marginUs = (untilUs - atUs) / 2;
    const show = (): void => view.show({ fromUs: atUs - marginUs, toUs: untilUs + marginUs });
    return (
      <button type="button" title="Show on the timeline" onClick={show}>
        {clock(atUs)}
      </button>
    );
  };
  const parameters = ({ planned }: PlanOutcome): string[] =>
    Object.entries(planned?.parameters ?? {}).map(([name, value]) => `${name}=${value}`);
  return [
    ['at', 'num', start],
    ['for', 'num tight', (row) => span(faultOf(row).untilUs - faultOf(row).atUs)],
    ['nemesis', 'tight', (row) => faultOf(row).nemesis],
    ['fault', 'tight', (row) => [faultOf(row).fault, ...parameters(row)].join(' ')],
    ['target', 'tight', ({ happened, planned }) => happened?.hit ?? planned?.target],
    [
      'took effect',
      'tight',
      ({ happened }) => (happened ? yesNo(happened.tookEffect) : 'not reached'),
    ],
    ['healed', 'tight', ({ happened }) => (happened ? yesNo(happened.healed) : '–')],
    [
      'note',
      'wide',
      ({ happened }) => [happened?.effect, happened?.note].filter(Boolean).join('; '),
    ],
  ];
}

function yesNo(yes: boolean): JSX.Element {
  return yes ? <span>yes</span> : <span class="invalid">✗ no</span>;
}
