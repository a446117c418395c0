import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import { describeExtent, leadingHarms } from '../../failures/describe.ts';
import { plainSentence } from '../../failures/tell.ts';
import type { FailureGroup } from '../../model/failure-group.ts';
import type { IndexedRun, IndexedSoak } from '../../model/store-index.ts';
import { type LatestResults, titleOf } from '../../store-index/latest.ts';
import { lastValidNight, type NightGrid } from '../../store-index/night-grid.ts';
import type { OpenHarm } from '../../store-index/open-harm.ts';
import { formatDay, formatMinute } from '../../wording/dates.ts';
import { asSentence, short } from '../../wording/wording.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { FailureItem } from '../parts/failure-item.tsx';

/** The worst harm of the last night and since when it occurs, or else its verdict. */
export function headlineOf({ harms, since, headline, verdict }: LatestResults): string {
  const worst = leadingHarms(harms).map((harm) => describeHarm(harm));
  if (worst.length === 0) return headline;
  return verdict === 'invalid'
    ? `${worst.join('; ')} since ${formatDay(since)}`
    : `${headline}; ${worst.join('; ')}`;
}

/** The commits between which the last night's failure began. */
export function contextOf({ verdict, since, failures }: LatestResults, grid: NightGrid): string {
  const last = grid.nights.at(-1);
  const at = (commit = ''): string => (commit === '' ? '' : `, at commit ${commit.slice(0, 8)}`);
  if (verdict !== 'invalid')
    return `The last night began on ${formatMinute(since)}${at(last?.commit)}.`;
  const commit = failures[0]?.knownSince ? failures[0].knownSince.commit : last?.commit;
  const valid = lastValidNight(grid, since);
  const before =
    valid && `The last valid night began on ${formatMinute(valid.startedAt)}${at(valid.commit)}.`;
  const first = commit ? `at commit ${commit.slice(0, 8)}` : `on ${formatMinute(since)}`;
  return `First seen ${first}. ${before ?? ''}`;
}

/** A harm of an earlier night, which the last night does not rule out. */
export function EarlierHarm({ harm, result }: OpenHarm): JSX.Element {
  const isSoak = 'seeds' in result;
  const link = isSoak ? (result.links[harm.seed ?? ''] ?? result.summary) : result.report;
  const what = `${asSentence(describeExtent(harm))} on ${formatDay(result.startedAt)}`;
  return (
    <p id="earlier-harm" class="symptom">
      <b class="invalid">An earlier failure, whose seed has not passed since:</b>{' '}
      <a href={link || result.folder}>{what}</a>.{' '}
      {harm.cause && `${asSentence(short(plainSentence(harm.cause)))}.`}
    </p>
  );
}

/** Each failure of the last night once, and its other results that did not pass. */
export function LatestFailures({
  failures,
  earlierSoaks,
  results,
}: LatestResults): JSX.Element | null {
  const soaks = results.filter((result) => 'seeds' in result);
  const others = results.filter(
    (result) => result.verdict !== 'valid' && !('seeds' in result && hasListedFailure(result)),
  );
  const total = failures.length + others.length;
  if (total === 0) return null;
  // Two soaks can have the same seed, so the links are those of the soak that had this command.
  const linksOf = ({ command }: FailureGroup) =>
    soaks.find((soak) => soak.failures.some((one) => one.command === command))?.links ?? {};
  return (
    <Card id="latest-failures" title={`${counted(total, 'failure')} on the last night`}>
      {failures.map((failure) => (
        <FailureItem failure={failure} earlierSoaks={earlierSoaks} links={linksOf(failure)} />
      ))}
      {others.map(otherResult)}
    </Card>
  );
}

function hasListedFailure({ failures }: IndexedSoak): boolean {
  return failures.some(({ isTolerated }) => !isTolerated);
}

function otherResult(result: IndexedRun | IndexedSoak): JSX.Element {
  const link = ('seeds' in result ? result.summary : result.report) || result.folder;
  return (
    <article class="failure">
      <div class="standing">
        <Badge verdict={result.verdict} />
      </div>
      <div>
        <h3>{asSentence(short(plainSentence(result.cause)))}</h3>
        <a href={link}>{titleOf(result)}</a>
      </div>
    </article>
  );
}
