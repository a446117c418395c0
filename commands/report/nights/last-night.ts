import { dirname, join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import { describeTrend } from '../../../reports/comparison/trend-words.ts';
import {
  describeExtent,
  evidenceOfHarm,
  leadingHarms,
} from '../../../reports/failures/describe.ts';
import { describeNovelty } from '../../../reports/failures/novelty.ts';
import type { FailureGroup } from '../../../reports/model/failure-group.ts';
import { type LatestResults, latestOf, titleOf } from '../../../reports/store-index/latest.ts';
import { joined, oneLine, shortened } from '../../../reports/terminal/terminal.ts';
import { signed } from '../../../reports/wording/wording.ts';
import { lockState } from '../../../runner/soak/folder/folder-lock.ts';
import { SOAK_FILES, type SoakFolder } from '../../../runner/soak/folder/soak-folder.ts';
import { readTrends } from '../../../runner/soak/nights/trends.ts';
import { readSoaks } from '../../../runner/soak/results-folder/read-store.ts';
import { FAILURES_SHOWN } from '../../soak/soak-text.ts';

const TREND_CHARS = 400;

/** The soak that stands for a night. */
export interface WorstSoak {
  readonly folder: string;
  /** The night's verdict, failures and soaks, one on each line; absent while one runs. */
  readonly overview?: string;
}

/**
 * The worst soak of the night that ends with `newest`. While that one runs, it is being watched.
 */
export function worstOfNight(out: string, newest: SoakFolder): WorstSoak {
  const isRunning = lockState(newest.file(SOAK_FILES.lock)) === 'held';
  const night = isRunning ? undefined : latestOf({ runs: [], soaks: readSoaks(out) });
  const worst = night?.results[0];
  if (!night || !worst) return { folder: newest.path };
  const overview = joined([overviewOf(night), oneLine(trendLine(out, night))]);
  return { folder: join(dirname(newest.path), worst.name), overview };
}

function trendLine(out: string, { results }: LatestResults): string {
  const trends = readTrends(out, () => '');
  const soaks = results.map(({ name }) => name);
  return `trend: ${shortened(describeTrend(trends, soaks), TREND_CHARS)}`;
}

function overviewOf(night: LatestResults): string {
  const { verdict, lead, harms, failures, results } = night;
  const named = failures.slice(0, FAILURES_SHOWN).flatMap((one) => linesOfFailure(one, night));
  const hidden = failures.length - FAILURES_SHOWN;
  const lines = [
    joined([signed(verdict), lead], ': '),
    ...leadingHarms(harms).map(({ cause }) => shortened(cause)),
    ...named,
    ...(hidden > 0 ? [`and ${counted(hidden, 'more cause')}`] : []),
    ...notSeenInNight(night).slice(0, FAILURES_SHOWN),
    ...results.flatMap((soak) => [
      `${soak.name}, ${titleOf(soak)}: ${soak.cause}`,
      ...('seeds' in soak ? (soak.scenarios ?? []) : []).map(
        (one) => `${signed(one.verdict, one.name)}: ${one.cause}`,
      ),
    ]),
  ];
  return lines.map((line) => oneLine(line)).join('\n');
}

/** The failures of recent nights that no soak of this one had, in words. */
export function notSeenInNight({ failures, results }: LatestResults): string[] {
  const seen = new Set(failures.flatMap(({ signature, also = [] }) => [signature, ...also]));
  return results
    .flatMap((soak) => ('notSeen' in soak ? (soak.notSeen ?? []) : []))
    .filter(({ signature, also = [] }) => {
      const isListed = [signature, ...also].some((one) => seen.has(one));
      for (const one of [signature, ...also]) seen.add(one);
      return !isListed;
    })
    .map(({ text }) => text);
}

function linesOfFailure(failure: FailureGroup, { earlierSoaks }: LatestResults): string[] {
  const { knownSince, seeds, check, cause, harms } = failure;
  const novelty = describeNovelty(knownSince, earlierSoaks);
  return [
    `${joined([novelty, `seed ${seeds[0]}`], ', ')}: ${shortened(`${check}: ${cause}`)}`,
    ...harms.map(
      (harm) => `  ${describeExtent(harm)}: ${shortened(evidenceOfHarm(harm, failure))}`,
    ),
  ];
}
