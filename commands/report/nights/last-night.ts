import { dirname, join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import { describeTrend } from '../../../reports/comparison/trend-words.ts';
import { type LatestResults, latestOf, titleOf } from '../../../reports/store-index/latest.ts';
import { abridged } from '../../../reports/terminal/abridge.ts';
import {
  fitted,
  joined,
  oneLine,
  painted,
  type TextOptions,
} from '../../../reports/terminal/terminal.ts';
import { blockOfGroup } from '../../../reports/text/group-blocks.ts';
import {
  acceptedDamage,
  FAILURES_NAMED,
  failureLines,
  sections,
} from '../../../reports/text/layout.ts';
import { signed } from '../../../reports/wording/wording.ts';
import { lockState } from '../../../runner/soak/folder/folder-lock.ts';
import { SOAK_FILES, type SoakFolder } from '../../../runner/soak/folder/soak-folder.ts';
import { readTrends } from '../../../runner/soak/nights/trends.ts';
import { readSoaks } from '../../../runner/soak/results-folder/read-store.ts';
import { terminal } from '../../shared/output.ts';

const TREND_CHARS = 400;

/** The soak that stands for a night. */
export interface WorstSoak {
  readonly folder: string;
  /** The night's verdict, failures, soaks and trend as text; absent while one runs. */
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
  const overview = overviewOf(night, trendLine(out, night), terminal());
  return { folder: join(dirname(newest.path), worst.name), overview };
}

function trendLine(out: string, { results }: LatestResults): string {
  const trends = readTrends(out, () => '');
  const soaks = results.map(({ name }) => name);
  return `trend: ${abridged(describeTrend(trends, soaks), TREND_CHARS)}`;
}

function overviewOf(night: LatestResults, trend: string, options: TextOptions): string {
  const { verdict, lead, harms, failures, results, earlierSoaks } = night;
  const blocks = failures.slice(0, FAILURES_NAMED).map((one) => blockOfGroup(one, earlierSoaks));
  const hidden = failures.length - blocks.length;
  const prose = (lines: readonly string[]): string[] =>
    lines.map((line) => fitted(options, oneLine(line)));
  return sections(
    [
      fitted(options, joined([painted(options, verdict, signed(verdict)), oneLine(lead)], ': ')),
      ...prose(acceptedDamage(harms, blocks)),
    ],
    ...failureLines(blocks, options),
    prose([
      ...(hidden > 0 ? [`and ${counted(hidden, 'more failure')}`] : []),
      ...notSeenInNight(night).slice(0, FAILURES_NAMED),
      ...results.flatMap((soak) => [
        `${soak.name}, ${titleOf(soak)}: ${soak.cause}`,
        ...('seeds' in soak ? (soak.scenarios ?? []) : []).map(
          (one) => `${signed(one.verdict, one.name)}: ${one.cause}`,
        ),
      ]),
      trend,
    ]),
  );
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
