import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import { clockMs } from '../../../base/virtual-time.ts';
import { briefRequest, isArrow, type SequenceRow } from '../../drawing/sequence-rows.ts';
import type { SequenceLane, SequenceNote } from '../../model/sequence.ts';
import { short } from '../../wording/wording.ts';
import { share } from '../parts/share.ts';
import { colourOf, TransactionTag } from './transaction-tag.tsx';

interface DiagramRowProps {
  readonly id: string;
  readonly row: SequenceRow;
  readonly lanes: readonly SequenceLane[];
  readonly transactions: readonly string[];
  readonly isCurrent: boolean;
  /** Whether it is the row that completes the violating event. */
  readonly isFailure: boolean;
  onSelect(): void;
}

/** A request of at most this many characters is never cut, and leaves the rest to its result. */
const BRIEF = 20;

/** Symbols of notes, so that their kinds differ by more than colour. */
const SYMBOLS: Readonly<Record<SequenceNote['kind'], string>> = {
  lock: '■',
  commit: '✓',
  rollback: '↺',
  leader: '★',
  region: '◆',
  memory: '▲',
  fault: 'ϟ',
  violation: '✗',
};

/** One row of the sequence diagram: an arrow or a note, with its label. */
export function DiagramRow(props: DiagramRowProps): JSX.Element {
  const { id, row, lanes, transactions, isCurrent, isFailure, onSelect } = props;
  const { event, part, from, to } = row;
  const x = (lane: number): string => share(lane + 0.5, lanes.length);
  const look = ['row', part, event.kind, colourOf(transactions, event.transaction)];
  if (event.violating) look.push('violating');
  if (isCurrent) look.push('current');
  const route = from === to ? lanes[from]?.name : `${lanes[from]?.name} to ${lanes[to]?.name}`;
  // A note is labelled on the side that has more room.
  const isFlipped = part === 'note' && from + 0.5 > lanes.length * 0.55;
  if (isFlipped) look.push('flipped');
  const indent = x(isFlipped ? lanes.length - 1 - from : Math.min(from, to));
  return (
    // biome-ignore lint/a11y/useFocusableInteractive: the list has the focus.
    // biome-ignore lint/a11y/useKeyWithClickEvents: the list handles the keys.
    <div id={id} class={look.join(' ')} role="option" aria-selected={isCurrent} onClick={onSelect}>
      <span class="at">
        {clockMs(row.atUs)}
        {isFailure && <b>✗ wrong step</b>}
      </span>
      <span class="unseen">{route}:</span>
      <div class="lanes" style={{ '--indent': indent }}>
        {row.busy.map((lane) => (
          <i class="busy" style={{ left: x(lane) }} />
        ))}
        {row.faulty.map((lane) => (
          <i class="faulty" style={{ left: x(lane) }} />
        ))}
        {isArrow(event) ? (
          arrowsOf(row, lanes.length)
        ) : (
          <i class="pin" style={{ left: x(from) }} data-symbol={SYMBOLS[event.kind]} />
        )}
        <span class="indent" />
        <span class="label">
          {(transactions.length > 1 || part === 'note') && (
            <TransactionTag transactions={transactions} name={event.transaction} />
          )}
          {labelOf(row)}
        </span>
      </div>
    </div>
  );
}

function arrowsOf({ event, part, from, to }: SequenceRow, lanes: number): JSX.Element {
  const place = {
    left: share(Math.min(from, to) + 0.5, lanes),
    width: share(Math.abs(to - from), lanes),
  };
  const [forth, back] = from < to ? ['right', 'left'] : ['left', 'right'];
  const outcome = (isArrow(event) && event.response?.outcome) || '';
  if (part === 'response') return <i class={`arrow reply ${forth} ${outcome}`} style={place} />;
  return (
    <>
      <i class={`arrow ${forth} ${isArrow(event) && event.lost ? 'lost' : ''}`} style={place} />
      {part === 'exchange' && <i class={`arrow reply ${back} ${outcome}`} style={place} />}
    </>
  );
}

function labelOf({ event, part }: SequenceRow): JSX.Element {
  const { transaction, repeats = 1 } = event;
  // The tag already names the transaction.
  const isNamed = event.text.startsWith(`${transaction} `);
  const text = event.text.slice(isNamed ? transaction?.length : 0);
  const response = isArrow(event) && part !== 'request' ? event.response : undefined;
  const isAbbreviated = part === 'response' && !event.violating;
  const request = isAbbreviated
    ? briefRequest(text)
    : short(event.kind === 'fault' ? `injected: ${text}` : text);
  return (
    <>
      <span class={request.length <= BRIEF ? 'text brief' : 'text'}>{request}</span>
      {repeats > 1 && <span class="repeats">×{count(repeats)}</span>}
      {response && <span class={`result ${response.outcome}`}>→ {short(response.text)}</span>}
    </>
  );
}
