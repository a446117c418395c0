import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { describeHarm } from '../../../rules/harm.ts';
import { describeAffected, evidenceOfHarm } from '../../failures/describe.ts';
import type { FailureGroup, HarmSummary } from '../../model/failure-group.ts';
import { asSentence, short } from '../../wording/wording.ts';

interface HarmsProps {
  readonly failure: FailureGroup;
  readonly harms: readonly HarmSummary[];
  /** The reports of its soak, by seed. */
  readonly links: Readonly<Record<string, string>>;
}

/** Some harms of a failure, each with links to its seeds and the size of its damage. */
export function Harms({ failure, harms, links }: HarmsProps): JSX.Element {
  const items = harms.map((harm) => {
    const { seed, seeds = seed === undefined ? [] : [seed], count, affected } = harm;
    const named = seeds.map((one, at) => [
      at > 0 && ', ',
      links[one] ? <a href={links[one]}>{one}</a> : one,
    ]);
    const others = count > seeds.length && ` and ${counted(count - seeds.length, 'other')}`;
    return (
      <li>
        {asSentence(describeHarm(harm.harm, harm.isExpected))}
        {seeds.length > 0 && [seeds.length === 1 ? ' in seed ' : ' in seeds ', named, others]}:{' '}
        {short(evidenceOfHarm(harm, failure))}
        {affected && `; ${describeAffected(affected)}${count > 1 ? ` in seed ${seed}` : ''}`}
      </li>
    );
  });
  return <ul class="harms">{items}</ul>;
}
