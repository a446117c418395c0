/** The counters of a run's memory in words. */

import { count } from '../../base/counted.ts';
import { listInWords } from '../../base/list-in-words.ts';
import type { EndingCounts } from './pressure-counts.ts';
import type { PressureEnding } from './pressure-record.ts';

type Phrases = Readonly<Partial<Record<PressureEnding, string>>>;

const DRASTIC: Phrases = {
  spilled: 'spilled',
  cancelled: 'was cancelled',
  panicked: 'panicked',
  killed: "was killed by the server's limit",
};

const MILD: Phrases = {
  throttled: 'was throttled and then succeeded',
  completed: 'completed in memory',
  interrupted: 'was ended by a fault or KILL',
};

/** These words differ from the labels of the breaches, because they count other statements. */
const BELOW_QUOTA: Required<Phrases> = {
  spilled: 'spilled at the soft limit',
  forced: 'spilled because a test forced it',
  killed: "killed by the server's limit",
  cancelled: 'stopped by another limit',
  panicked: 'ended in a panic',
  throttled: 'slowed down',
  completed: 'done before TiDB acted',
  interrupted: 'ended by a fault or KILL',
};

function occurred(phrases: Phrases, endings: EndingCounts): (readonly [string, number])[] {
  const names = Object.keys(phrases) as PressureEnding[];
  return names.flatMap((name) =>
    endings[name] ? [[phrases[name] ?? '', endings[name]] as const] : [],
  );
}

export function hasDrasticEnding(endings: EndingCounts): boolean {
  return occurred(DRASTIC, endings).length > 0;
}

/** What TiDB did to one recurring statement: `spilled 13 times, and was cancelled once`. */
export function describeEndings(
  endings: EndingCounts,
  phrases = hasDrasticEnding(endings) ? DRASTIC : MILD,
): string {
  return listInWords(
    occurred(phrases, endings).map(([words, times]) => `${words} ${formatTimes(times)}`),
  );
}

export function formatTimes(times: number): string {
  return times === 1 ? 'once' : `${count(times)} times`;
}

/** `4 spilled at the soft limit, 2 killed by the server's limit`. */
export function describeBelowQuota(endings: EndingCounts): string {
  return occurred(BELOW_QUOTA, endings)
    .map(([words, times]) => `${count(times)} ${words}`)
    .join(', ');
}
