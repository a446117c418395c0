import { groupBy } from './group-by.ts';
import type { Indexed, IndexedRun } from './model/store-index.ts';

/** Runs that appear to have failed for the same reason. */
export interface Cause {
  readonly latest: IndexedRun;
  /** The shortest run, which is the easiest to investigate. */
  readonly smallest: IndexedRun;
  readonly count: number;
  readonly first: IndexedRun;
  /** Number of failures per day, oldest first. */
  readonly daily: readonly number[];
}

/** Length of the history, in days. */
const DAYS = 14;
const DAY_MS = 86_400_000;

/** Groups failed runs by cause: invalid first, then by frequency. Both lists are newest first. */
export function causesOf(runs: readonly IndexedRun[], soaks: readonly Indexed[] = []): Cause[] {
  const defects = defectsOf(runs);
  const failed = runs.filter(({ signature }) => signature !== '');
  const byDefect = groupBy(failed, (run) => `${run.verdict} ${defects.get(run.signature)}`);
  // A soak in which every seed passed saves no run, but its day still belongs to the history.
  const lastDay = Math.max(...[...runs.slice(0, 1), ...soaks.slice(0, 1)].map(dayOf));
  const causes = [...byDefect.values()].map((alike) => causeOf(alike, lastDay));
  const rank = ({ latest }: Cause): number => (latest.verdict === 'invalid' ? 0 : 1);
  return causes.sort((a, b) => rank(a) - rank(b) || b.count - a.count);
}

function causeOf(alike: readonly IndexedRun[], lastDay: number): Cause {
  const days = alike.map((run) => DAYS - 1 - (lastDay - dayOf(run)));
  const daily = Array.from({ length: DAYS }, (_, at) => days.filter((day) => day === at).length);
  const [latest, first] = [alike[0], alike.at(-1)] as [IndexedRun, IndexedRun];
  const smallest = alike.reduce((a, b) => (b.simulatedSeconds < a.simulatedSeconds ? b : a));
  return { latest, smallest, first, count: alike.length, daily };
}

function dayOf({ startedAt }: Indexed): number {
  return Math.floor(Date.parse(startedAt) / DAY_MS);
}

/** The signatures of a failed run. */
export interface Signatures {
  readonly signature: string;
  /** Signatures of the other checks that failed in the same run. */
  readonly also?: readonly string[];
}

/**
 * Maps each signature to the most frequent signature of the same defect, because several checks can
 * detect one defect. Two signatures are merged if at least half of the runs with the rarer one also
 * have the other.
 */
export function defectsOf(failedRuns: readonly Signatures[]): ReadonlyMap<string, string> {
  const runs = groupBy(failedRuns, ({ signature }) => signature);
  const defects = new Map<string, string>();
  for (const [signature, alike] of [...runs].sort(([, a], [, b]) => b.length - a.length)) {
    const known = [...defects].find(([other]) => {
      return 2 * alike.filter(({ also }) => also?.includes(other)).length >= alike.length;
    });
    defects.set(signature, known?.[1] ?? signature);
  }
  return defects;
}
