import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import type { WaitLink } from '../../../rules/evidence.ts';
import { short } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { TimeLink } from '../time/time-link.tsx';
import type { View } from '../time/view.ts';

interface WaitChainProps {
  readonly links: readonly WaitLink[];
  readonly view: View;
  /** The node that violated the rule, if it is known. It need not be the last of the chain. */
  readonly culprit: string | undefined;
  /** When the wait was observed. */
  readonly nowUs: number | undefined;
}

/** The chain of a wait, from the blocked client down to the last known blocker. */
export function WaitChain({ links, view, culprit, nowUs }: WaitChainProps): JSX.Element {
  const party = (name: string) => (
    <b class={name === culprit ? 'party culprit' : 'party'}>{name}</b>
  );
  const items = links.map(({ waiter, waitsFor, on, sinceUs, attempts, lastError }, i) => {
    const lengthUs = (nowUs ?? 0) - sinceUs;
    return (
      <li>
        {party(waiter)}
        <div>
          waits for <b>{short(waitsFor)}</b>
          {on !== undefined && on !== links[i + 1]?.waiter && ` from ${on}`}
          <p class="soft">
            since <TimeLink view={view} atUs={sinceUs} />
            {lengthUs > 0 && ` (${span(lengthUs)})`}
            {attempts !== undefined && `, ${counted(attempts, 'attempt')}`}
            {lastError !== undefined && [
              '; latest: ',
              <span class="invalid">{short(lastError)}</span>,
            ]}
          </p>
        </div>
      </li>
    );
  });
  const blocker = links.at(-1)?.on;
  return (
    <Card id="wait" title="The chain of the wait">
      <ol class="wait">
        {items}
        <li>
          {party(blocker ?? '?')}
          <div class="soft">{blocker ? 'the last known blocker' : 'the blocker is not known'}</div>
        </li>
      </ol>
    </Card>
  );
}
