import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { IndexedSoak } from '../../model/store-index.ts';
import { titleOf } from '../../store-index/latest.ts';
import { formatMinute } from '../../wording/dates.ts';
import { describeSoakTime } from '../../wording/target-wording.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { FailureItem } from '../parts/failure-item.tsx';
import { ResultRows } from '../parts/result-rows.tsx';

/** A line for each soak, which unfolds to its rows and its failures. */
export function Soaks({ soaks }: { readonly soaks: readonly IndexedSoak[] }): JSX.Element {
  return (
    <Card id="soaks" title="Soaks" hint="newest first">
      {soaks.map(soakOf)}
    </Card>
  );
}

function soakOf(soak: IndexedSoak): JSX.Element {
  const { verdict, name, startedAt, simulatedSeconds, wallSeconds, summary, folder } = soak;
  const outcomes = soak.outcomes.map(([outcome, n]) => `${count(n)} ${outcome}`).join(', ');
  const times = describeSoakTime({ simulatedSeconds, wallSeconds });
  return (
    <details class="soak">
      <summary>
        <Badge verdict={verdict} /> <span class="soft">{formatMinute(startedAt)}</span>{' '}
        {titleOf(soak)}: {soak.cause}
      </summary>
      <p>
        <a href={summary === '' ? folder : summary}>{name}</a>, seeds {soak.seeds}:{' '}
        {outcomes === '' ? 'no result yet' : `${outcomes}; ${times}`}
      </p>
      <ResultRows rows={soak.rows} />
      {soak.failures.map((failure) => (
        <FailureItem failure={failure} earlierSoaks={soak.earlierSoaks} links={soak.links} />
      ))}
    </details>
  );
}
