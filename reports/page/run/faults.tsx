import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { clock, span } from '../../../base/virtual-time.ts';
import { state } from '../../../checker/figures/state.ts';
import { countOthers } from '../../../checker/rows/faults.ts';
import type { FaultRecord } from '../../../nemesis/faults/fault.ts';
import { countsAsFault } from '../../../nemesis/faults/fault-kinds.ts';
import { countersOf } from '../../model/result-counters.ts';
import { describeFault, describeTarget } from '../../wording/fault-words.ts';
import {
  describeSides,
  faultOf,
  joinPlan,
  type PlanOutcome,
  rowsAround,
} from '../../wording/plan-outcome.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { useObserved } from '../parts/observable.ts';
import { IS_PRINTING } from '../parts/printing.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { goTo } from '../parts/tabs.ts';
import type { View } from '../time/view.ts';

/** Rows shown initially. A day has hundreds of faults, and few of them matter. */
const ROWS_SHOWN = 100;

/** The faults that took effect. Fault points and the rest of the plan are folded. */
export function Faults({ report, view }: Run): JSX.Element {
  const rows = useMemo(() => joinPlan(report.plan, report.faults), [report]);
  const effective = rows.filter(({ happened }) => happened && countsAsFault(happened));
  const points = rows.filter(({ happened }) => happened?.tookEffect && !countsAsFault(happened));
  const idle = rows.filter(
    ({ happened }) => happened?.tookEffect === false && happened.fault !== 'point',
  );
  const listed = new Set([...effective, ...points, ...idle]);
  const rest = rows.filter((row) => !listed.has(row));
  const folded = (title: string, some: readonly PlanOutcome[]) =>
    some.length > 0 && (
      <details>
        <summary>{title}</summary>
        <FaultTable label={title} rows={some} view={view} />
      </details>
    );
  const hint = rows.length === 0 ? 'none planned' : state('faults', countersOf(report.summary));
  return (
    <Card id="faults" title="Faults" hint={hint}>
      {effective.length > 0 && <FaultTable label="Faults" rows={effective} view={view} />}
      {folded(state('idleFaults', countersOf(report.summary)), idle)}
      {folded(
        `${counted(countOthers(report.faults).pointsFired, 'fault point')} fired, in ${counted(points.length, 'period')}`,
        points,
      )}
      {folded(
        `${count(rest.length)} more in the plan: faults not reached, and fault points that did not fire`,
        rest,
      )}
    </Card>
  );
}

interface FaultTableProps {
  readonly label: string;
  readonly rows: readonly PlanOutcome[];
  readonly view: View;
}

/** Those active at the cursor are marked. */
function FaultTable({ label, rows, view }: FaultTableProps): JSX.Element {
  const [all, showAll] = useState(false);
  const atUs = useObserved(view.cursor)?.atUs ?? -1;
  const isPrinting = useObserved(IS_PRINTING);
  const shown = rowsAround(rows, atUs, all || isPrinting ? rows.length : ROWS_SHOWN);
  const rowProps = ({ happened }: PlanOutcome) => ({
    class: happened && happened.atUs <= atUs && atUs <= happened.untilUs ? 'current' : '',
  });
  return (
    <>
      <ScrollBox label={label}>
        <Table class="stack labelled" columns={columnsOn(view)} rows={shown} rowProps={rowProps} />
      </ScrollBox>
      {shown.length < rows.length && (
        <button type="button" onClick={() => showAll(true)}>
          Show all; {shown.length} shown
        </button>
      )}
    </>
  );
}

function columnsOn(view: View): Columns<PlanOutcome> {
  const start = (row: PlanOutcome) => {
    const { atUs, untilUs } = faultOf(row);
    const marginUs = (untilUs - atUs) / 2;
    const show = (): void => {
      view.show({ fromUs: atUs - marginUs, toUs: untilUs + marginUs });
      view.moveTo(atUs);
      goTo('timeline');
    };
    return (
      <button type="button" class="time" title="Show on the timeline" onClick={show}>
        {clock(atUs)}
      </button>
    );
  };
  return [
    ['at', 'num', start],
    ['for', 'num tight', (row) => span(faultOf(row).untilUs - faultOf(row).atUs)],
    ['nemesis', 'tight', (row) => faultOf(row).nemesis],
    ['fault', 'fault', (row) => describeFault(faultOf(row).fault, row.planned?.parameters)],
    [
      'target',
      'tight',
      ({ happened, planned }) => happened?.hit ?? (planned && describeTarget(planned)),
    ],
    ['took effect', 'tight', ({ happened }) => (happened ? effectOf(happened) : 'not reached')],
    ['healed', 'tight', ({ happened }) => (happened ? yesNo(happened.healed) : '–')],
    [
      'note',
      'wide',
      ({ happened }) =>
        [
          happened?.during && `began inside a ${happened.during}`,
          happened && describeSides(happened),
          happened?.effect,
          happened?.note,
        ]
          .filter(Boolean)
          .join('; '),
    ],
  ];
}

/** A fault that had nothing to act on, or that another prevented, is no failure of the run. */
function effectOf({ tookEffect, wasIdle, crowdedOut }: FaultRecord): JSX.Element {
  return !tookEffect && (wasIdle || crowdedOut) ? <span class="soft">no</span> : yesNo(tookEffect);
}

function yesNo(yes: boolean): JSX.Element {
  return yes ? <span>yes</span> : <span class="invalid">✗ no</span>;
}
