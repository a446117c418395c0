/**
 * Dates and times as integers: microseconds since 1970 for DATE, DATETIME and TIMESTAMP, and
 * microseconds for TIME. Only integer arithmetic is used, never the platform's `Date`.
 */
import { civilOf, daysOf } from '../../../../shared/calendar.ts';
import { toInt } from '../../../../shared/datum.ts';

export const DAY_US = 86_400_000_000;

export function monthLength(year: number, month: number): number {
  if (month === 2) return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
  return month === 4 || month === 6 || month === 9 || month === 11 ? 30 : 31;
}

/** A stored DATE, DATETIME or TIMESTAMP. */
export type Datetime = number | bigint;

/** Expands a two-digit year to 1970–2069. */
export function yearOfDigits(digits: number): number {
  return digits + (digits < 70 ? 2000 : 1900);
}

/** The zero date, 0000-00-00, represented by a day in the year -1. */
export const ZERO_DAYS = daysOf(-1, 11, 30);

function dateOf(days: number): ReturnType<typeof civilOf> {
  return days === ZERO_DAYS ? [0, 0, 0] : civilOf(days);
}

/** Splits a datetime into days since 1970 and µs within the day. */
export function splitDatetime(us: number | bigint): { readonly days: number; readonly us: number } {
  const big = BigInt(us);
  const day = BigInt(DAY_US);
  let days = big / day;
  if (big < 0n && days * day !== big) days--;
  return { days: Number(days), us: Number(big - days * day) };
}

/** Builds a datetime from days since 1970 and µs within the day. */
export function datetimeUs(days: number, us: number): number | bigint {
  const sum = days * DAY_US + us;
  return Number.isSafeInteger(sum) ? sum : toInt(BigInt(days) * BigInt(DAY_US) + BigInt(us));
}

export function midnightOf(datetime: Datetime): Datetime {
  return datetimeUs(splitDatetime(datetime).days, 0);
}

/** 0000-00-00 00:00:00. */
export const ZERO_DATETIME = datetimeUs(ZERO_DAYS, 0);

/** Rounds a datetime or time to `scale` fractional digits. */
export function roundTime(us: number | bigint, scale: number): number | bigint {
  if (scale >= 6 || scale < 0) return us;
  const unit = 10n ** BigInt(6 - scale);
  const big = BigInt(us);
  const rest = ((big % unit) + unit) % unit;
  return toInt(rest * 2n >= unit ? big - rest + unit : big - rest);
}

/** `2022-02-22 20:00:00[.ffffff]`. */
export function formatDatetime(us: number | bigint, scale: number): string {
  const datetime = splitDatetime(us);
  return `${formatDays(datetime.days)} ${formatClock(datetime.us, scale)}`;
}

/** `2022-02-22`. */
export function formatDate(us: number | bigint): string {
  return formatDays(splitDatetime(us).days);
}

/** `[-]20:00:00[.ffffff]`; hours go up to 838. */
export function formatTimeOfDay(us: number | bigint, scale: number): string {
  const value = Number(us);
  return value < 0 ? `-${formatClock(-value, scale)}` : formatClock(value, scale);
}

function formatDays(days: number): string {
  const [year, month, day] = dateOf(days);
  return `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)}`;
}

/** A scale that prints as many fractional digits as needed. Other negative scales print 6 or 0. */
export const SHORTEST_SCALE = -2;

function formatClock(us: number, scale: number): string {
  const { hour, minute, second, micro } = clockOf(us);
  const text = `${pad(hour, 2)}:${pad(minute, 2)}:${pad(second, 2)}`;
  if (scale === 0 || (scale < 0 && micro === 0)) return text;
  const digits = pad(micro, 6);
  if (scale === SHORTEST_SCALE) return `${text}.${digits.replace(/0+$/, '')}`;
  return `${text}.${digits.slice(0, scale < 0 ? 6 : scale)}`;
}

export function pad(value: number, width = 2): string {
  return String(value).padStart(width, '0');
}

/** 838:59:59. */
export const MAX_TIME = 3_020_399_000_000;

/** Converts fractional digits to microseconds, rounding. */
export function fractionUs(digits: string | undefined): number {
  if (digits === undefined || digits === '') return 0;
  const six = Number(digits.padEnd(7, '0').slice(0, 7));
  return Math.floor((six + 5) / 10);
}

/** A datetime in numeric context: 20220222200000. */
export function datetimeNumber(us: number | bigint): number {
  const { days, us: clock } = splitDatetime(us);
  const [year, month, day] = dateOf(days);
  return ((year * 100 + month) * 100 + day) * 1_000_000 + timeNumber(clock);
}

/** A TIME as a number: hhmmss. */
export function timeNumber(us: number): number {
  const { hour, minute, second } = clockOf(Math.abs(us));
  const number = hour * 10_000 + minute * 100 + second;
  return us < 0 ? 0 - number : number;
}

/** The calendar and clock fields of a datetime, and its `days` since 1970. */
export function partsOf(datetime: Datetime) {
  const { days, us } = splitDatetime(datetime);
  const [year, month, day] = dateOf(days);
  return { days, year, month, day, ...clockOf(us) };
}

export type CalendarParts = Readonly<ReturnType<typeof partsOf>>;

/** Splits a non-negative number of µs into hours, minutes, seconds and µs. */
export function clockOf(us: number) {
  const seconds = Math.floor(us / 1_000_000);
  const minutes = Math.floor(seconds / 60);
  return {
    hour: Math.floor(minutes / 60),
    minute: minutes % 60,
    second: seconds % 60,
    micro: us % 1_000_000,
  };
}

/** 0 for Monday to 6 for Sunday. */
export function weekday(days: number): number {
  return (((days + 3) % 7) + 7) % 7;
}

export function dayOfYear({ days, year }: Pick<CalendarParts, 'days' | 'year'>): number {
  return days - daysOf(year, 1, 1) + 1;
}

/** Adds months, clamping to the last day of a shorter month; undefined after 9999. */
export function addMonths(datetime: number | bigint, months: number): number | bigint | undefined {
  const { year, month, day } = partsOf(datetime);
  const count = year * 12 + month - 1 + months;
  if (count < 0 || count >= 120_000) return undefined;
  const [toYear, toMonth] = [Math.floor(count / 12), (count % 12) + 1];
  const days = daysOf(toYear, toMonth, Math.min(day, monthLength(toYear, toMonth)));
  return datetimeUs(days, splitDatetime(datetime).us);
}

/** Bits of a mode of WEEK. */
const MONDAY_FIRST = 1;
const OWN_YEAR = 2;
const WHOLE_WEEK = 4;

/** Year and week in a mode of WEEK. Source: MySQL `calc_week`. */
export function weekOf(parts: CalendarParts, mode: number, own = false): readonly [number, number] {
  const bits = (mode & MONDAY_FIRST) === 0 ? mode ^ WHOLE_WEEK : mode;
  const mondays = (bits & MONDAY_FIRST) !== 0;
  const skips = (day: number): boolean => ((bits & WHOLE_WEEK) !== 0 ? day !== 0 : day >= 4);
  const column = (days: number): number => (mondays ? weekday(days) : (weekday(days) + 1) % 7);
  let { year } = parts;
  let ownYear = own || (bits & OWN_YEAR) !== 0;
  let first = daysOf(year, 1, 1);
  if (parts.month === 1 && parts.day <= 7 - column(first)) {
    if (!ownYear && skips(column(first))) return [year, 0];
    if (skips(column(first))) {
      ownYear = true;
      year--;
      first = daysOf(year, 1, 1);
    }
  }
  const start = skips(column(first)) ? first + 7 - column(first) : first - column(first);
  const days = parts.days - start;
  if (ownYear && days >= 52 * 7 && !skips(column(daysOf(year + 1, 1, 1)))) return [year + 1, 1];
  return [year, Math.floor(days / 7) + 1];
}
