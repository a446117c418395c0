/** Parses datetimes and times from strings and numbers. Source: TiDB `types/time.go`. */

import { daysOf } from '../../../../shared/calendar.ts';
import { notSimulated, type SqlError } from '../../../../shared/errors.ts';
import {
  datetimeUs,
  fractionUs,
  MAX_TIME,
  monthLength,
  splitDatetime,
  yearOfDigits,
  ZERO_DAYS,
} from './temporal.ts';

/** The datetime or time parsed from the start of a string. */
interface Read<T> {
  /** Undefined if it is invalid. */
  readonly us: T | undefined;
  /** The whole string was consumed. */
  readonly whole: boolean;
}

const NOTHING: Read<never> = { us: undefined, whole: false };

const PUNCTUATION = '[!-/:-@[-`{-~]';
/** Numbers separated by any punctuation. Anything after the seconds is ignored. */
const SEPARATED = new RegExp(
  `^\\s*(\\d+)${PUNCTUATION}+(\\d+)${PUNCTUATION}+(\\d+)(?:(?:${PUNCTUATION}|[T\\s])+(\\d+)` +
    `(?:${PUNCTUATION}+(\\d+)(?:${PUNCTUATION}+(\\d+)(?:\\.(\\d*))?([^\\d][^]*)?)?)?)?\\s*$`,
);
const COMPACT = /^\s*(\d{5,12}|\d{14})(?:\.(\d*)(.*))?\s*$/s;

/** The digits of year, month, day, hour, minute and second, and what follows them. */
interface DateFields {
  readonly numbers: readonly (string | undefined)[];
  readonly fraction: string | undefined;
  readonly rest: string;
}

function fieldsIn(text: string): DateFields | undefined {
  const separated = SEPARATED.exec(text);
  if (separated !== null) {
    return { numbers: separated.slice(1, 7), fraction: separated[7], rest: separated[8] ?? '' };
  }
  const [, digits, fraction = '', rest = ''] = COMPACT.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const yearDigits = digits.length === 8 || digits.length === 14 ? 4 : 2;
  const pairs = digits.slice(yearDigits).match(/\d\d?/g) ?? [];
  if (pairs.length === 5)
    return { numbers: [digits.slice(0, yearDigits), ...pairs], fraction, rest };
  // Digits after the point fill the fields that are still missing.
  const more =
    pairs.length === 3 ? [] : (fraction.match(/\d\d?/g) ?? []).slice(0, 5 - pairs.length);
  return { numbers: [digits.slice(0, yearDigits), ...pairs, ...more], fraction: '', rest };
}

/** Reads a date with or without a time of day. */
export function readDatetime(text: string): Read<number | bigint> {
  const fields = fieldsIn(text);
  if (fields === undefined) return NOTHING;
  const { numbers, fraction, rest } = fields;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = numbers.map(
    (part = '0') => Number(part),
  );
  if (hour > 23 || minute > 59 || second > 59) return NOTHING;
  const us = ((hour * 60 + minute) * 60 + second) * 1_000_000 + fractionUs(fraction);
  const whole = rest.trim() === '';
  if (year === 0 && month === 0 && day === 0) return { us: datetimeUs(ZERO_DAYS, us), whole };
  const short = (numbers[0] as string).length <= 2;
  const full = short ? yearOfDigits(year) : year;
  if (full > 9999 || month < 1 || month > 12 || day < 1 || day > monthLength(full, month)) {
    return NOTHING;
  }
  return { us: datetimeUs(daysOf(full, month, day), us), whole };
}

/** Parses a date or datetime; undefined if it is invalid or has trailing characters. */
export function parseDatetime(text: string): number | bigint | undefined {
  const { us, whole } = readDatetime(text);
  return whole ? us : undefined;
}

/** Whether a string is a date with a zero month or day, such as 2024-05-00. */
export function lacksMonthOrDay(text: string): boolean {
  const [year, month, day] = fieldsIn(text)?.numbers.map(Number) ?? [];
  return (month === 0 || day === 0) && !(year === 0 && month === 0 && day === 0);
}

/** The error for such a date when `sql_mode` would allow it. */
export function partialDate(): SqlError {
  return notSimulated('dates without a month or a day');
}

/** Pads a number such as 20240131 or 240131101112.5 to the equivalent datetime string. */
export function datetimeDigits(number: string): string {
  const [, digits, fraction = ''] = /^(\d+)(\.\d+)?$/.exec(number) ?? [];
  if (digits === undefined) return number;
  if (Number(digits) === 0) return '0000-00-00';
  const length = [6, 8, 12, 14].find((each) => digits.length <= each) ?? 0;
  return digits.padStart(length, '0') + (length > 8 ? fraction : '');
}

const CLOCK = /^(?:(\d+)\s+)?(\d+)(?:\s*:\s*(\d+)(?:\s*:\s*(\d+)|(?!\s*:|\d))|(?!\s*:|\d))/;
/** A string that is not a TIME may be a datetime, whose time part is used. */
const MAY_BE_DATETIME = /^(?:\d{12}|\d{14})(?!\d)|^\d+[^\w\s]\d+[^\w\s]\d+[ T]/;

/** Reads `[-][d ]hh:mm[:ss[.f]]` and `[-][hhmm]ss[.f]`. */
export function parseTime(text: string): Read<number> {
  const trimmed = text.trim();
  const read = readClock(trimmed);
  if (read.whole || !MAY_BE_DATETIME.test(trimmed)) return read;
  const datetime = parseDatetime(trimmed);
  return datetime === undefined ? NOTHING : { us: splitDatetime(datetime).us, whole: true };
}

function readClock(text: string): Read<number> {
  const positive = text.replace(/^-\s*/, '');
  const [length, hours, minutes, seconds] = clockIn(positive);
  const [fraction = '', digits] = /^\s*(?:\.(\d*))?/.exec(positive.slice(length)) ?? [];
  const whole = length + fraction.length === positive.length;
  if (length === 0 || minutes > 59 || seconds > 59) return NOTHING;
  if (!whole && positive.length >= 12) return NOTHING;
  const us = ((hours * 60 + minutes) * 60 + seconds) * 1_000_000 + fractionUs(digits);
  const kept = Math.min(us, MAX_TIME);
  return { us: positive === text ? kept : 0 - kept, whole: whole && kept === us };
}

/** Parses the time at the start of a string: its length, hours, minutes and seconds. */
function clockIn(text: string): readonly [number, number, number, number] {
  const [found = '', days, hours, minutes, seconds = 0] = CLOCK.exec(text) ?? [];
  if (days !== undefined || minutes !== undefined) {
    const hour = Number(days ?? 0) * 24 + Number(hours);
    return [found.length, hour, Number(minutes ?? 0), Number(seconds)];
  }
  const digits = /^\d*/.exec(text)?.[0] ?? '';
  const number = Number(digits);
  return [digits.length, Math.floor(number / 10_000), Math.floor(number / 100) % 100, number % 100];
}
