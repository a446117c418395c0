import type { ComponentChildren, JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { describeNovelty, NEW } from '../../failures/novelty.ts';
import type { FailureGroup } from '../../model/failure-group.ts';
import { formatRunSize } from '../../text/shrink-text.ts';
import { formatDay } from '../../wording/dates.ts';
import { asSentence, short } from '../../wording/wording.ts';
import { Badge } from './badge.tsx';
import { CopyableCommand } from './copyable-command.tsx';
import { Harms } from './harms.tsx';

interface FailureItemProps {
  readonly id?: string;
  readonly failure: FailureGroup;
  /** Number of soaks with which it was compared. */
  readonly earlierSoaks: number;
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
  readonly children?: ComponentChildren;
}

/** One distinct failure of a soak or a night: its cause, its harm, since when, and a command. */
export function FailureItem(props: FailureItemProps): JSX.Element {
  const { failure, earlierSoaks, links, children, ...rest } = props;
  const { verdict, outcome, count, cause, check, headline, seeds, knownSince, smallest } = failure;
  const [seed = ''] = seeds;
  const novelty = describeNovelty(knownSince, earlierSoaks);
  const { evidence } = headline ?? {};
  return (
    <article {...rest} class="failure">
      <div class="standing">
        <Badge
          verdict={verdict}
          label={verdict === outcome ? counted(count, 'seed') : `${outcome} ×${count}`}
        />
        {knownSince && (
          <p class="novelty soft" title={novelty}>
            since {formatDay(knownSince.startedAt)} <code>{knownSince.commit?.slice(0, 8)}</code>
          </p>
        )}
        {novelty === NEW && <p class="novelty invalid">{NEW}</p>}
      </div>
      <div>
        <h3>{asSentence(short(cause))}</h3>
        <Harms failure={failure} links={links} />
        {evidence && (
          <p>
            Expected: <span class="valid">{short(evidence.expected)}</span>. Observed:{' '}
            <span class="invalid">{short(evidence.observed)}</span>.
          </p>
        )}
        <p class="soft">
          {failure.harms.length === 0 && <code>{check} </code>}
          {smallest && `Shrunk to ${formatRunSize(smallest.after)}. `}
          {links[seed] ? (
            <a href={links[seed]}>Open the report of seed {seed}</a>
          ) : (
            `Seed ${seed} has no report here.`
          )}
        </p>
        <CopyableCommand command={smallest?.command ?? failure.command} purpose={`seed ${seed}`} />
        {children}
      </div>
    </article>
  );
}
