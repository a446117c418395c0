/** What a night is. "New" and "since" count nights, so the soaks of one night agree on them. */

const NIGHT_MS = 12 * 3_600_000;

/** When a result was produced, and by which run of CI. Empty means unknown. */
export interface NightStamp {
  /** In ISO 8601. */
  readonly startedAt: string;
  readonly commit?: string;
  readonly ciRun?: string;
  /** Only of a soak of scenarios with `--night`. Its shards and its repetitions have the same. */
  readonly firstSeed?: string;
}

/**
 * A night is one soak. Other results join it only so that a valid one hides no failure: those of the
 * same run of CI, and elsewhere those of the same commit within 12 hours. There, two soaks of
 * scenarios that were each declared a night stay apart, unless they are shards or repetitions.
 */
export function isSameNight(a: NightStamp, b: NightStamp): boolean {
  if (a.ciRun && b.ciRun) return a.ciRun === b.ciRun;
  if (a.commit && b.commit && a.commit !== b.commit) return false;
  if (a.firstSeed && b.firstSeed && a.firstSeed !== b.firstSeed) return false;
  return Math.abs(Date.parse(a.startedAt) - Date.parse(b.startedAt)) <= NIGHT_MS;
}

export function earliestFirst(a: NightStamp, b: NightStamp): number {
  return Number(a.startedAt > b.startedAt) - Number(a.startedAt < b.startedAt);
}
