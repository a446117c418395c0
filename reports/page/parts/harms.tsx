import type { JSX } from 'preact';
import { describeExtent, evidenceOfHarm } from '../../failures/describe.ts';
import type { FailureGroup } from '../../model/failure-group.ts';
import { asSentence, short } from '../../wording/wording.ts';

interface HarmsProps {
  readonly failure: FailureGroup;
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
}

/** Each harm of a failure, with a link to its seed unless that is the failure's first. */
export function Harms({ failure, links }: HarmsProps): JSX.Element {
  const items = failure.harms.map((harm) => {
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
