/** The counters of a run's memory in words. */
import { count } from '../../base/counted.ts';
import { formatSize } from '../../base/size.ts';
import { span } from '../../base/virtual-time.ts';
import type { EndingCounts, FirstEvent, FirstEvents } from './pressure-counts.ts';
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
export function describeEndings(endings: EndingCounts): string {
  const parts = occurred(hasDrasticEnding(endings) ? DRASTIC : MILD, endings).map(
    ([words, times]) => `${words} ${times === 1 ? 'once' : `${count(times)} times`}`,
  );
  const last = parts.pop();
  return [...parts, parts.length > 0 ? `and ${last}` : last].join(', ');
}

/** `4 spilled at the soft limit, 2 killed by the server's limit`. */
export function describeBelowQuota(endings: EndingCounts): string {
  return occurred(BELOW_QUOTA, endings)
    .map(([words, times]) => `${count(times)} ${words}`)
    .join(', ');
}

/** `at 3,600 rows (4 min 9 s)`. */
export function describeFirst({ atUs, rows, quotaBytes, isAtStart }: FirstEvent): string {
  if (rows === undefined) return `after ${span(atUs)}`;
  const quota = quotaBytes === undefined ? '' : ` under ${formatSize(quotaBytes)}`;
  return `at ${count(rows)} rows${quota} (${isAtStart ? 'from the start' : span(atUs)})`;
}

/** At which size the verification began to spill, and to fail. */
export function describeCapacity(
  { breach, spill, cancel }: FirstEvents,
  { panicked }: EndingCounts,
): string[] {
  // The line above these has the size at the first breach.
  const when = (event: FirstEvent): string =>
    event.rows !== undefined &&
    event.rows === breach?.rows &&
    event.quotaBytes === breach.quotaBytes
      ? 'at the same size'
      : describeFirst(event);
  return [
    ...(spill ? [`first spill ${when(spill)}`] : []),
    ...(cancel ? [`first ${panicked ? 'panic' : 'cancellation'} ${describeFirst(cancel)}`] : []),
  ];
}
