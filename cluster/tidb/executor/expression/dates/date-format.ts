/** DATE_FORMAT and STR_TO_DATE. */
import { daysOf } from '../../../../shared/calendar.ts';
import {
  type CalendarParts,
  datetimeUs,
  dayOfYear,
  formatDate,
  formatDatetime,
  formatTimeOfDay,
  monthLength,
  pad,
  partsOf,
  weekday,
  weekOf,
  yearOfDigits,
  ZERO_DATETIME,
} from './temporal.ts';

export const MONTH_NAMES = [
  'January',
  'February',
  'March',
  'April',
  'May',
  'June',
  'July',
  'August',
  'September',
  'October',
  'November',
  'December',
];
export const DAY_NAMES = [
  'Monday',
  'Tuesday',
  'Wednesday',
  'Thursday',
  'Friday',
  'Saturday',
  'Sunday',
];

function ordinal(day: number): string {
  const suffix = day > 10 && day < 14 ? undefined : ['th', 'st', 'nd', 'rd'][day % 10];
  return `${day}${suffix ?? 'th'}`;
}

type Format = (parts: CalendarParts) => string;

const halfDay: Format = ({ hour }) => (hour < 12 ? 'AM' : 'PM');
const hour12: Format = ({ hour }) => pad(hour % 12 === 0 ? 12 : hour % 12);
const clock: Format = ({ minute, second }) => `${pad(minute)}:${pad(second)}`;
const week = (mode: number) => (parts: CalendarParts) => pad(weekOf(parts, mode)[1]);
const weekYear = (mode: number) => (parts: CalendarParts) => pad(weekOf(parts, mode)[0], 4);

const FORMATS: Readonly<Record<string, Format>> = {
  a: ({ days }) => (DAY_NAMES[weekday(days)] as string).slice(0, 3),
  b: ({ month }) => (MONTH_NAMES[month - 1] as string).slice(0, 3),
  c: ({ month }) => String(month),
  D: ({ day }) => ordinal(day),
  d: ({ day }) => pad(day),
  e: ({ day }) => String(day),
  f: ({ micro }) => pad(micro, 6),
  H: ({ hour }) => pad(hour),
  h: hour12,
  I: hour12,
  i: ({ minute }) => pad(minute),
  j: (parts) => pad(dayOfYear(parts), 3),
  k: ({ hour }) => String(hour),
  l: (parts) => String(Number(hour12(parts))),
  M: ({ month }) => MONTH_NAMES[month - 1] as string,
  m: ({ month }) => pad(month),
  p: halfDay,
  r: (parts) => `${hour12(parts)}:${clock(parts)} ${halfDay(parts)}`,
  S: ({ second }) => pad(second),
  s: ({ second }) => pad(second),
  T: (parts) => `${pad(parts.hour)}:${clock(parts)}`,
  U: week(0),
  u: week(1),
  V: week(2),
  v: week(3),
  W: ({ days }) => DAY_NAMES[weekday(days)] as string,
  w: ({ days }) => String((weekday(days) + 1) % 7),
  X: weekYear(2),
  x: weekYear(3),
  Y: ({ year }) => pad(year, 4),
  y: ({ year }) => pad(year % 100),
};

/** DATE_FORMAT. An unknown specifier is printed as its letter. */
export function dateFormat(datetime: number | bigint, format: string): string {
  return formatParts(partsOf(datetime), format);
}

/** TIME_FORMAT. A TIME may have more than 24 hours. */
export function timeFormat(us: number, format: string): string {
  const length = Math.abs(us);
  return formatParts({ ...partsOf(length), hour: Math.floor(length / 3_600_000_000) }, format);
}

function formatParts(parts: CalendarParts, format: string): string {
  return format.replace(/%(.)/gs, (_, letter: string) => FORMATS[letter]?.(parts) ?? letter);
}

/** The fields that STR_TO_DATE parses. */
type Parts = Record<Exclude<keyof CalendarParts, 'days'>, number>;

type NumericField = readonly [part: keyof Parts, digits: number, min: number, max: number];

const NUMERIC_FIELDS: Readonly<Record<string, NumericField>> = {
  Y: ['year', 4, 0, 9999],
  y: ['year', 2, 0, 99],
  m: ['month', 2, 0, 12],
  c: ['month', 2, 0, 12],
  d: ['day', 2, 0, 31],
  e: ['day', 2, 0, 31],
  H: ['hour', 2, 0, 23],
  k: ['hour', 2, 0, 23],
  h: ['hour', 2, 1, 12],
  I: ['hour', 2, 1, 12],
  l: ['hour', 2, 1, 12],
  i: ['minute', 2, 0, 59],
  S: ['second', 2, 0, 59],
  s: ['second', 2, 0, 59],
  f: ['micro', 6, 0, 999_999],
};

const SHORT: Readonly<Record<string, string>> = { T: '%H:%i:%S', r: '%h:%i:%S %p' };

interface ParsedDate {
  /** A date, a time or both, depending on the format. */
  readonly text: string;
  /** Part of the date is missing or 0. */
  readonly isPartial: boolean;
  /** The input has characters after the end of the format. */
  readonly hasMore: boolean;
}

/**
 * Parses a string by a format, until the string ends; undefined if it does not match. Source: TiDB
 * `types/time.go`, `strToDate`.
 */
export function parseByFormat(text: string, format: string): ParsedDate | undefined {
  const parts: Parts = { year: 0, month: 0, day: 0, hour: 0, minute: 0, second: 0, micro: 0 };
  const whole = format.replace(/%([Tr])/g, (_, letter: string) => SHORT[letter] as string);
  const letters: string[] = [];
  let rest = text.trimStart();
  let half = '';
  for (const [token, letter] of whole.matchAll(/%(.)|\S/gs)) {
    if (letter !== undefined) letters.push(letter);
    if (rest === '') continue;
    const taken = letter === undefined ? literally(rest, token) : parseField(rest, letter, parts);
    if (taken === undefined) return undefined;
    if (letter === 'p') half = taken.toLowerCase();
    rest = rest.slice(taken.length).trimStart();
  }
  const specifiers = letters.join('');
  const isOf12 = /[hIl]/.test(specifiers);
  if (half !== '' && (/[Hk]/.test(specifiers) || parts.hour === 0)) return undefined;
  if (isOf12 && parts.hour === 12) parts.hour = 0;
  if (half === 'pm') parts.hour += 12;
  return { ...formatParsed(parts, specifiers), hasMore: rest !== '' };
}

function literally(rest: string, token: string): string | undefined {
  return token !== '%' && rest.startsWith(token) ? token : undefined;
}

/** Parses the field of one specifier into `parts`; returns the consumed prefix. */
function parseField(rest: string, letter: string, parts: Parts): string | undefined {
  if (letter === 'p') return /^[ap]m/i.exec(rest)?.[0];
  if (letter === 'b' || letter === 'M') {
    const names = MONTH_NAMES.map((name) => (letter === 'b' ? name.slice(0, 3) : name));
    const at = names.findIndex((name) => rest.toLowerCase().startsWith(name.toLowerCase()));
    parts.month = at + 1;
    return names[at];
  }
  const field = NUMERIC_FIELDS[letter];
  if (field === undefined) return skipped(rest, letter);
  const [part, length, min, max] = field;
  const digits = new RegExp(`^\\d{0,${length}}`).exec(rest)?.[0] ?? '';
  const number = Number(part === 'micro' ? digits.padEnd(6, '0') : digits);
  if ((digits === '' && part !== 'micro') || number < min || number > max) return undefined;
  const isShort = part === 'year' && digits.length <= 2;
  parts[part] = isShort ? yearOfDigits(number) : number;
  return digits;
}

/** The specifiers that skip input. Any other specifier fails. */
function skipped(rest: string, letter: string): string | undefined {
  const form = { '#': /^\d*/, '.': /^[!-/:-@[-`{-~]*/, '@': /^[a-z]*/i }[letter];
  return form?.exec(rest)?.[0];
}

function formatParsed(parts: Parts, specifiers: string): Omit<ParsedDate, 'hasMore'> {
  const { year, month, day, hour, minute, second, micro } = parts;
  const us = ((hour * 60 + minute) * 60 + second) * 1_000_000 + micro;
  const scale = specifiers.includes('f') ? 6 : 0;
  const isTimed = /[hHiIsSklf]/.test(specifiers);
  const isDated = /[yYmMcbDde]/.test(specifiers);
  if (isTimed && !isDated) return { text: formatTimeOfDay(us, scale), isPartial: false };
  const isPartial = year === 0 || month === 0 || day === 0 || day > monthLength(year, month);
  const datetime = isPartial ? ZERO_DATETIME : datetimeUs(daysOf(year, month, day), us);
  return { text: isTimed ? formatDatetime(datetime, scale) : formatDate(datetime), isPartial };
}
