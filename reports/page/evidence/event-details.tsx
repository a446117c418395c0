import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import { clockMs, span } from '../../../base/virtual-time.ts';
import { isArrow, type SequenceRow } from '../../drawing/sequence-rows.ts';
import type { SequenceArrow } from '../../model/sequence.ts';
import { TransactionTag } from './transaction-tag.tsx';

/** An event of the sequence diagram, with the texts that its row abbreviates. */
export function EventDetails(props: {
  row: SequenceRow;
  transactions: readonly string[];
}): JSX.Element {
  const { event } = props.row;
  const { lane, text, detail, transaction, repeats = 1 } = event;
  return (
    <div id="event">
      <h3>
        {isArrow(event) ? `${lane} → ${event.to}` : lane}, {clockMs(event.atUs)}
        {repeats > 1 && `, ${count(repeats)} times`}
      </h3>
      <p class={event.violating ? 'quote violating' : 'quote'}>
        <TransactionTag transactions={props.transactions} name={transaction} />
        {event.kind === 'statement' ? <code>{text}</code> : text}
      </p>
      {detail !== undefined && <p>{detail}</p>}
      {isArrow(event) && responseOf(event)}
      {!isArrow(event) && event.untilUs !== undefined && <p>until {clockMs(event.untilUs)}</p>}
    </div>
  );
}

const OUTCOMES = { ok: 'Response', error: 'Error', lost: 'No response' } as const;

function responseOf({ kind, atUs, response }: SequenceArrow): JSX.Element | null {
  if (response === undefined) {
    return kind === 'message' ? null : <p class="soft">No response within this diagram.</p>;
  }
  return (
    <p>
      <span class={response.outcome === 'ok' ? 'soft' : 'invalid'}>
        {OUTCOMES[response.outcome]} after {span(response.atUs - atUs)}:
      </span>{' '}
      {response.text}
    </p>
  );
}
