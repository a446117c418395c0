/** Virtual time 0: 2022-02-22 20:00:00 UTC, in µs since 1970. */
export const VIRTUAL_EPOCH_US = (19_045 * 86_400 + 20 * 3_600) * 1_000_000;

/** Days since 1970 of a date of the Gregorian calendar. */
export function daysOf(year: number, month: number, day: number): number {
  const shifted = month > 2 ? year : year - 1;
  const era = Math.floor(shifted / 400);
  const yearOfEra = shifted - era * 400;
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1;
  const dayOfEra =
    yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear;
  return era * 146_097 + dayOfEra - 719_468;
}

/** The date of a day count since 1970. */
export function civilOf(days: number): readonly [year: number, month: number, day: number] {
  // Both start from an estimate that is exact or slightly too low.
  let year = 1969 + Math.floor(days / 365.2425);
  while (daysOf(year + 1, 1, 1) <= days) year++;
  let month = 1 + Math.floor((days - daysOf(year, 1, 1)) / 31);
  if (month < 12 && daysOf(year, month + 1, 1) <= days) month++;
  return [year, month, days - daysOf(year, month, 1) + 1];
}
