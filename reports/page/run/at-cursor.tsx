import type { ComponentChildren, JSX } from 'preact';
import { clockMs, span } from '../../../base/virtual-time.ts';
import { endOf } from '../../drawing/sequence-rows.ts';
import type { Moment } from '../../html/moment-link.ts';
import { EventDetails } from '../evidence/event-details.tsx';
import { RowStates } from '../evidence/row-states.tsx';
import { describeAction } from '../memory/actions.tsx';
import { type Run, rowAt } from '../open-run.ts';
import { FaultLines } from '../parts/fault-lines.tsx';
import { LogText } from '../parts/log-text.tsx';
import { useObserved } from '../parts/observable.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { step } from './run-shortcuts.ts';

/** Events and log lines that are older than this say nothing about the moment; µs. */
const RECENT_US = 10_000_000;
const RECENT_LINES = 3;

/** The state of the run at the time cursor. It stays beside the views while they scroll. */
export function AtCursor(run: Run): JSX.Element {
  const cursor = useObserved(run.view.cursor);
  const hint =
    'Select a time in a chart, a table or the bar at the top to see the state of the run.';
  return (
    <div id="at-cursor" class={cursor?.atUs === run.failure?.atUs ? 'card unmoved' : 'card'}>
      <div class="head">
        <h2>At {cursor === undefined ? 'the cursor' : clockMs(cursor.atUs)}</h2>
        <div class="tools">
          <button type="button" aria-label="Previous event" onClick={() => step(run, -1)}>
            ↑
          </button>
          <button type="button" aria-label="Next event" onClick={() => step(run, 1)}>
            ↓
          </button>
        </div>
      </div>
      <ScrollBox label="State at the cursor">
        {cursor === undefined ? <p class="soft">{hint}</p> : <State {...run} cursor={cursor} />}
      </ScrollBox>
    </div>
  );
}

function State(run: Run & { cursor: Moment }): JSX.Element {
  const { report, rows, log, cursor } = run;
  const { atUs } = cursor;
  const isRecent = (us: number): boolean => us <= atUs && atUs - us <= RECENT_US;
  const row = rows[rowAt(rows, cursor)];
  const actions = (report.memory?.actions ?? [])
    .filter((one) => one.atUs === atUs)
    .map((one) => <p>{describeAction(one)}</p>);
  const active = report.faults.filter(
    (one) => one.tookEffect && one.atUs <= atUs && atUs <= one.untilUs,
  );
  const lines = log.logs.filter((line) => isRecent(line.atUs)).slice(-RECENT_LINES);
  const logged = lines.map(({ atUs, node, line }) => (
    <p class="excerpt">
      <span class="soft">{`${clockMs(atUs)} ${node} `}</span>
      <LogText line={line} />
    </p>
  ));
  return (
    <>
      {/* The card of the cause already states a violation. */}
      {row && row.event.kind !== 'violation' && atUs - endOf(row) <= RECENT_US && (
        <EventDetails row={row} transactions={run.transactions} />
      )}
      {report.retraced && (
        <RowStates {...report.retraced} atUs={atUs} keys={report.headline?.evidence?.keys ?? []} />
      )}
      {actions.length > 0 && part('Quota actions', actions)}
      {part('Active faults', <FaultLines faults={active} />)}
      {logged.length > 0 && part('Latest log lines', logged)}
      <p class="footnote">{positionOf(run, atUs)}</p>
    </>
  );
}

function part(title: string, content: ComponentChildren): JSX.Element {
  return (
    <>
      <h3>{title}</h3>
      {content}
    </>
  );
}

/** `safety phase, 1.2 ms before the failure`. */
function positionOf({ report, failure }: Run, atUs: number): string {
  const phase = report.phases.findLast(({ fromUs }) => fromUs <= atUs);
  const offsetUs = atUs - (failure?.atUs ?? atUs);
  const offset = `${span(Math.abs(offsetUs))} ${offsetUs < 0 ? 'before' : 'after'} the failure`;
  return [phase && `${phase.name} phase`, offsetUs !== 0 && offset].filter(Boolean).join(', ');
}
