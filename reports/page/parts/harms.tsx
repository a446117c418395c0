import type { JSX } from 'preact';
import { describeExtent, evidenceOfHarm } from '../../failures/describe.ts';
import type { FailureGroup, HarmSummary } from '../../model/failure-group.ts';
import { asSentence, short } from '../../wording/wording.ts';

interface HarmsProps {
  readonly failure: FailureGroup;
  readonly harms: readonly HarmSummary[];
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
}

/** Some harms of a failure, each with a link to its seed unless that is the failure's first. */
export function Harms({ failure, harms, links }: HarmsProps): JSX.Element {
  const items = harms.map((harm) => {
    const link = harm.seed !== failure.seeds[0] && links[harm.seed ?? ''];
    const extent = asSentence(describeExtent(harm));
    return (
      <li>
        {link ? <a href={link}>{extent}</a> : extent}: {short(evidenceOfHarm(harm, failure))}
      </li>
    );
  });
  return <ul class="harms">{items}</ul>;
}
