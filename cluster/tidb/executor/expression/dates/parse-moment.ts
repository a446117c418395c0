/** How texts and numbers spell moments and times of day. Source: TiDB `types/time.go`. */

import { daysOf } from '../../../../shared/calendar.ts';
import { notSimulated, type SqlError } from '../../../../shared/errors.ts';
import {
  fractionUs,
  LONGEST_TIME,
  momentOf,
  momentUs,
  monthLength,
  yearOfDigits,
  ZERO_DAYS,
} from './temporal.ts';

/** A moment or a time that a text begins with. */
interface Read<T> {
  /** Undefined where there is none. */
  readonly us: T | undefined;
  /** The text says nothing else. */
  readonly whole: boolean;
}

const NOTHING: Read<never> = { us: undefined, whole: false };

const MARK = '[!-/:-@[-`{-~]';
/** Numbers with any marks between them; whatever follows the seconds is left out. */
const SEPARATED = new RegExp(
  `^\\s*(\\d+)${MARK}+(\\d+)${MARK}+(\\d+)(?:(?:${MARK}|[T\\s])+(\\d+)` +
    `(?:${MARK}+(\\d+)(?:${MARK}+(\\d+)(?:\\.(\\d*))?([^\\d][^]*)?)?)?)?\\s*$`,
);
const COMPACT = /^\s*(\d{5,12}|\d{14})(?:\.(\d*)(.*))?\s*$/s;

/** Year, month, day, hour, minute and second as they are written, and what follows them. */
interface Spelled {
  readonly numbers: readonly (string | undefined)[];
  readonly fraction: string | undefined;
  readonly rest: string;
}

function spelledIn(text: string): Spelled | undefined {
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
  // Digits behind the point go on where those before it end.
  const more =
    pairs.length === 3 ? [] : (fraction.match(/\d\d?/g) ?? []).slice(0, 5 - pairs.length);
  return { numbers: [digits.slice(0, yearDigits), ...pairs, ...more], fraction: '', rest };
}

/** Reads a date with or without a time of day. */
export function readDatetime(text: string): Read<number | bigint> {
  const spelled = spelledIn(text);
  if (spelled === undefined) return NOTHING;
  const { numbers, fraction, rest } = spelled;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = numbers.map(
    (part = '0') => Number(part),
  );
  if (hour > 23 || minute > 59 || second > 59) return NOTHING;
  const us = ((hour * 60 + minute) * 60 + second) * 1_000_000 + fractionUs(fraction);
  const whole = rest.trim() === '';
  if (year === 0 && month === 0 && day === 0) return { us: momentUs(ZERO_DAYS, us), whole };
  const short = (numbers[0] as string).length <= 2;
  const full = short ? yearOfDigits(year) : year;
  if (full > 9999 || month < 1 || month > 12 || day < 1 || day > monthLength(full, month)) {
    return NOTHING;
  }
  return { us: momentUs(daysOf(full, month, day), us), whole };
}

/** A date with or without a time of day; undefined when the text is neither, or more. */
export function parseDatetime(text: string): number | bigint | undefined {
  const { us, whole } = readDatetime(text);
  return whole ? us : undefined;
}

/** Whether a text is a date whose month or day is 0, such as 2024-05-00. */
export function lacksMonthOrDay(text: string): boolean {
  const [year, month, day] = spelledIn(text)?.numbers.map(Number) ?? [];
  return (month === 0 || day === 0) && !(year === 0 && month === 0 && day === 0);
}

/** The refusal of such a date, where `sql_mode` allows it. */
export function partialDate(): SqlError {
  return notSimulated('dates without a month or a day');
}

/** A number such as 20240131 or 240131101112.5 as the text of the same moment. */
export function momentDigits(number: string): string {
  const [, digits, fraction = ''] = /^(\d+)(\.\d+)?$/.exec(number) ?? [];
  if (digits === undefined) return number;
  if (Number(digits) === 0) return '0000-00-00';
  const length = [6, 8, 12, 14].find((each) => digits.length <= each) ?? 0;
  return digits.padStart(length, '0') + (length > 8 ? fraction : '');
}

const CLOCK = /^(?:(\d+)\s+)?(\d+)(?:\s*:\s*(\d+)(?:\s*:\s*(\d+)|(?!\s*:|\d))|(?!\s*:|\d))/;
/** A text that is no TIME may be a moment, of which the clock counts. */
const MAY_BE_MOMENT = /^(?:\d{12}|\d{14})(?!\d)|^\d+[^\w\s]\d+[^\w\s]\d+[ T]/;

/** Reads `[-][d ]hh:mm[:ss[.f]]` and `[-][hhmm]ss[.f]`. */
export function parseTime(text: string): Read<number> {
  const trimmed = text.trim();
  const read = readClock(trimmed);
  if (read.whole || !MAY_BE_MOMENT.test(trimmed)) return read;
  const moment = parseDatetime(trimmed);
  return moment === undefined ? NOTHING : { us: momentOf(moment).us, whole: true };
}

function readClock(text: string): Read<number> {
  const positive = text.replace(/^-\s*/, '');
  const [length, hours, minutes, seconds] = clockIn(positive);
  const [fraction = '', digits] = /^\s*(?:\.(\d*))?/.exec(positive.slice(length)) ?? [];
  const whole = length + fraction.length === positive.length;
  if (length === 0 || minutes > 59 || seconds > 59) return NOTHING;
  if (!whole && positive.length >= 12) return NOTHING;
  const us = ((hours * 60 + minutes) * 60 + seconds) * 1_000_000 + fractionUs(digits);
  const kept = Math.min(us, LONGEST_TIME);
  return { us: positive === text ? kept : 0 - kept, whole: whole && kept === us };
}

/** Length of the clock at the beginning of a text, then its hours, minutes and seconds. */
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
