/** The counters of a run's memory in words. */
import { count } from '../../base/counted.ts';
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

const BELOW_QUOTA: Required<Phrases> = {
  spilled: 'spilled at the soft limit',
  forced: 'spilled because a test forced it',
  killed: "killed by the server's limit",
  cancelled: 'cancelled by another limit',
  panicked: 'panicked',
  throttled: 'throttled',
  completed: 'completed before the action took effect',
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
  const parts = occurred(phrases, endings).map(
    ([words, times]) => `${words} ${formatTimes(times)}`,
  );
  const last = parts.pop();
  return [...parts, parts.length > 0 ? `and ${last}` : last].join(', ');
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
