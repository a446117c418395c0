import type { JSX } from 'preact';
import { describeExtent, evidenceOfHarm } from '../../failures/describe.ts';
import type { ShownFailure } from '../../model/failure-group.ts';
import { asSentence, short } from '../../wording.ts';

/** Each harm of a failure, with a link to the seed that shows it. */
export function Harms({ failure }: { readonly failure: ShownFailure }): JSX.Element {
  const items = failure.harms.map((harm) => {
    const link = failure.links[harm.seed ?? ''];
    const extent = asSentence(describeExtent(harm));
    return (
      <li>
        <b>{link ? <a href={link}>{extent}</a> : extent}:</b> {short(evidenceOfHarm(harm, failure))}
      </li>
    );
  });
  return <ul class="harms">{items}</ul>;
}
