import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import type { FailureGroup } from '../../model/failure-group.ts';
import type { SoakPageData } from '../../model/soak-page.ts';
import { headlineLines } from '../../text/evidence-text.ts';
import { asSentence, short } from '../../wording/wording.ts';
import { Advice } from '../parts/advice.tsx';
import { Card } from '../parts/card.tsx';
import { FailureItem } from '../parts/failure-item.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** Each distinct failure once, the worst first. Its evidence is folded. */
export function SoakFailures(soak: SoakPageData): JSX.Element | null {
  const { failures, earlierSoaks, links } = soak;
  if (failures.length === 0) return null;
  return (
    <Card id="failures" title={counted(failures.length, 'failure')}>
      {failures.map((failure, at) => (
        <FailureItem
          id={`failure-${at}`}
          failure={failure}
          earlierSoaks={earlierSoaks}
          links={links}
          details={detailsOf(soak, failure, at)}
        >
          <Advice {...failure} subject={`failure ${at + 1}`} />
        </FailureItem>
      ))}
    </Card>
  );
}

/** The harms that no failure has, such as an accepted one, and the failures that have ended. */
export function SoakNotes({ leading, failures, notSeen }: SoakPageData): JSX.Element {
  const listed = failures.flatMap((one) => [one, ...one.harms]).map(({ cause }) => cause);
  const harms = leading
    .filter(({ cause }) => !listed.includes(cause))
    .map(({ cause, link }) => {
      const sentence = asSentence(short(cause));
      return <p class="harm">{link ? <a href={link}>{sentence}</a> : sentence}</p>;
    });
  const gone = notSeen.map((text) => <p class="soft">{asSentence(short(text))}</p>);
  return <div class="notes">{[...harms, ...gone]}</div>;
}

function detailsOf(
  { links, shrunkLinks }: SoakPageData,
  failure: FailureGroup,
  at: number,
): JSX.Element {
  const { headline, seeds, smallest, also = [], notShrunk } = failure;
  const [first = '', ...others] = seeds;
  const evidence = headlineLines(headline);
  const shrunkReport = smallest && shrunkLinks[first];
  const otherSeed = (seed: string, i: number) => {
    const link = links[seed];
    return [i > 0 && ', ', link ? <a href={link}>{seed}</a> : seed];
  };
  return (
    <>
      {evidence.length > 0 && (
        <ScrollBox label={`Evidence of failure ${at + 1}`}>
          <pre>{evidence.join('\n')}</pre>
        </ScrollBox>
      )}
      <p>
        Found by <code>{failure.check}</code> in seed {first}
        {others.length > 0 && [', and also in ', others.map(otherSeed)]}
        {failure.count > seeds.length ? ', …' : '.'}
      </p>
      {also.length > 0 && <p>Also reported as {also.join('; ')}</p>}
      {notShrunk && <p>Not shrunk: {notShrunk}</p>}
      {shrunkReport && <a href={shrunkReport}>Open the report of its shrunk run</a>}
    </>
  );
}
