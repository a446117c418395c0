import type { ComponentChildren, JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import { describeAffected, evidenceOfHarm } from '../../failures/describe.ts';
import { describeNovelty, NEW } from '../../failures/novelty.ts';
import { plainSentence } from '../../failures/tell.ts';
import type { FailureGroup, HarmSummary, ShownFailure } from '../../model/failure-group.ts';
import { formatShrunkSize } from '../../text/shrink-text.ts';
import { formatDay } from '../../wording/dates.ts';
import { asSentence, short } from '../../wording/wording.ts';
import { Badge } from './badge.tsx';
import { CopyableCommand } from './copyable-command.tsx';

interface HarmsProps {
  readonly failure: FailureGroup;
  readonly harms: readonly HarmSummary[];
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
}

interface FailureItemProps {
  readonly id?: string;
  readonly failure: ShownFailure;
  /** Number of soaks with which it was compared. */
  readonly earlierSoaks: number;
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
  /** Folded, with the lesser harms. */
  readonly details?: ComponentChildren;
  readonly children?: ComponentChildren;
}

/** One distinct failure of a soak or a night: its harm, its cause, since when, and a command. */
export function FailureItem(props: FailureItemProps): JSX.Element {
  const { failure, earlierSoaks, links, details, children, ...rest } = props;
  const { cause, check, harms, seeds, smallest, replay, command } = failure;
  const [seed = ''] = seeds;
  const lesser = harms.slice(1);
  const shortCommand = smallest?.command ?? replay;
  return (
    <article {...rest} class="failure">
      {standingOf(failure, earlierSoaks)}
      <div>
        <h3>{asSentence(short(plainSentence(cause)))}</h3>
        <Harms failure={failure} harms={harms.slice(0, 1)} links={links} />
        {explanationOf(failure)}
        <div class="next">
          <CopyableCommand command={shortCommand ?? command} purpose={`seed ${seed}`} />
          <p class="soft">
            {harms.length === 0 && <code>{check} </code>}
            {smallest && `Shrunk to ${formatShrunkSize(smallest)}. `}
            {links[seed] ? (
              <a href={links[seed]}>Open the report of seed {seed}</a>
            ) : (
              `Seed ${seed} has no report here.`
            )}
          </p>
        </div>
        {(details || shortCommand || lesser.length > 0) && (
          <details>
            <summary>
              Details
              {lesser.length > 0 &&
                `; it also led to ${lesser.map((one) => describeHarm(one)).join(', ')}`}
            </summary>
            <Harms failure={failure} harms={lesser} links={links} />
            {details}
            {shortCommand && <p>To run all of seed {seed} without its saved files:</p>}
            {shortCommand && <CopyableCommand command={command} purpose={`all of seed ${seed}`} />}
          </details>
        )}
        {children}
      </div>
    </article>
  );
}

function standingOf(failure: ShownFailure, earlierSoaks: number): JSX.Element {
  const { verdict, outcome, count, knownSince } = failure;
  const novelty = describeNovelty(knownSince, earlierSoaks);
  return (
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
  );
}

/** After a replay, the expected and the observed value are those of the step that it found. */
function explanationOf({ headline, cause }: ShownFailure): JSX.Element | undefined {
  if (headline?.evidence === undefined) return undefined;
  const { sentence, symptom, suspect, evidence } = headline;
  return (
    <>
      {symptom !== undefined && sentence !== cause && <p>Cause: {short(sentence)}.</p>}
      {suspect !== undefined && <p>Suspect: {short(suspect)}.</p>}
      <p>
        Expected: <span class="valid">{short(evidence.expected)}</span>. Observed:{' '}
        <span class="invalid">{short(evidence.observed)}</span>.
      </p>
    </>
  );
}

/** Some harms of a failure, each with links to its seeds and the size of its damage. */
function Harms({ failure, harms, links }: HarmsProps): JSX.Element {
  const items = harms.map((harm) => {
    const { seed, seeds = seed === undefined ? [] : [seed], count, affected } = harm;
    const named = seeds.map((one, at) => [
      at > 0 && ', ',
      links[one] ? <a href={links[one]}>{one}</a> : one,
    ]);
    const others = count > seeds.length && ` and ${counted(count - seeds.length, 'other')}`;
    return (
      <li>
        {asSentence(describeHarm(harm))}
        {seeds.length > 0 && [seeds.length === 1 ? ' in seed ' : ' in seeds ', named, others]}:{' '}
        {short(plainSentence(evidenceOfHarm(harm, failure)))}
        {affected && `; ${describeAffected(affected)}${count > 1 ? ` in seed ${seed}` : ''}`}
      </li>
    );
  });
  return <ul class="harms">{items}</ul>;
}
