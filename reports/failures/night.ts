/** What a night is. "New" and "since" count nights, so the soaks of one night agree on them. */

const NIGHT_MS = 12 * 3_600_000;

/** When a result was produced, and by which run of CI. Empty means unknown. */
export interface NightStamp {
  /** In ISO 8601. */
  readonly startedAt: string;
  readonly commit?: string;
  readonly ciRun?: string;
}

/** Results within 12 hours are of one night, unless they are of other commits or runs of CI. */
export function isSameNight(a: NightStamp, b: NightStamp): boolean {
  const differ = (x = '', y = ''): boolean => x !== '' && y !== '' && x !== y;
  if (differ(a.commit, b.commit) || differ(a.ciRun, b.ciRun)) return false;
  return Math.abs(Date.parse(a.startedAt) - Date.parse(b.startedAt)) <= NIGHT_MS;
}

export function earliestFirst(a: NightStamp, b: NightStamp): number {
  return Number(a.startedAt > b.startedAt) - Number(a.startedAt < b.startedAt);
}
