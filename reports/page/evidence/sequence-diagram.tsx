import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import type { Sequence } from '../../model/sequence.ts';
import { momentOf, type Run, rowAt } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { useObserved } from '../parts/observable.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { DiagramRow } from './diagram-row.tsx';

/** A longer diagram may have to be scrolled. */
const ROWS_THAT_FIT = 11;
/** Rows by which the arrow keys move. */
const STEPS: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

/** The events before the failure, with a lane for each client and node. Time runs downwards. */
export function SequenceDiagram(run: Run & { sequence: Sequence }): JSX.Element {
  const { sequence, rows, view, transactions, failure } = run;
  const { lanes, omitted } = sequence;
  const current = rowAt(rows, useObserved(view.cursor));
  const [isExpanded, expand] = useState(false);
  const diagram = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => fitFirstScreen(diagram.current?.parentElement), []);
  const select = (index: number): void => {
    const moment = momentOf(rows, index);
    if (moment !== undefined) view.moveTo(moment.atUs, moment.event);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (STEPS[event.key] === undefined) return;
    event.preventDefault();
    select(current + (STEPS[event.key] ?? 0));
  };
  const options = rows.map((row, i) => [
    row.pauseUs !== undefined && (
      <div class="pause" aria-hidden="true">
        <span>{span(row.pauseUs)} later</span>
      </div>
    ),
    <DiagramRow
      id={`event-${i}`}
      row={row}
      lanes={lanes}
      transactions={transactions}
      isCurrent={i === current}
      isFailure={i === failure?.event}
      onSelect={() => select(i)}
    />,
  ]);
  const more = omitted > 0 ? `, ${count(omitted)} more omitted` : '';
  const hint = counted(sequence.events.length, 'event') + more;
  const expander = (
    <button type="button" aria-pressed={isExpanded} onClick={() => expand(!isExpanded)}>
      Expand
    </button>
  );
  const tools = [sequence.whole && showAllButton(run), rows.length > ROWS_THAT_FIT && expander];
  const look = isExpanded ? 'sequence expanded' : 'sequence';
  return (
    <Card id="sequence" title="Events that led to the failure" hint={hint} tools={tools}>
      <ScrollBox label="Sequence diagram" class={look} follows={current}>
        <div ref={diagram} class="diagram" style={{ '--lanes': lanes.length }}>
          <div class="lane-names">
            {lanes.map(({ name, kind }) => (
              <span key={name} class={kind} title={name}>
                {name}
              </span>
            ))}
          </div>
          <div
            role="listbox"
            aria-label="Events"
            aria-activedescendant={current < 0 ? undefined : `event-${current}`}
            tabIndex={0}
            onKeyDown={onKeyDown}
          >
            {options}
          </div>
        </div>
      </ScrollBox>
    </Card>
  );
}

function showAllButton({ showsAllEvents }: Run): JSX.Element {
  const show = (): void => {
    showsAllEvents.set(true);
    // The button disappears, which would send the keyboard focus to the top of the page.
    document.querySelector<HTMLElement>('#sequence [role=listbox]')?.focus({ preventScroll: true });
  };
  return (
    <button type="button" onClick={show}>
      Show omitted events
    </button>
  );
}

/** Least height for the diagram, and the margin below it; pixels. */
const [LEAST_HEIGHT, MARGIN] = [260, 20];

/** Ends the scrolling box with the first screen, so that the violating event is on it. */
function fitFirstScreen(box: HTMLElement | null | undefined): void {
  const room = innerHeight - (box?.getBoundingClientRect().top ?? 0) - scrollY - MARGIN;
  if (room >= LEAST_HEIGHT) box?.style.setProperty('--room', `${room}px`);
}
