import { ER } from '../../../../../base/error-codes.ts';
import { toInt } from '../../../../shared/datum.ts';
import { rescale, truncateDecimal } from '../../../decimal.ts';
import { BIGINT, DATE, DATETIME, type SqlType, TEXT, TIME } from '../../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { of } from '../call.ts';
import {
  type NotNull,
  toDecimal,
  toNonZeroDatetime,
  toText,
  warnOrThrow,
  warnTruncated,
} from '../coerce.ts';
import { ofTwo } from '../expression-constant.ts';
import { type Value, valueText } from '../value.ts';
import {
  addMonths,
  type CalendarParts,
  clockOf,
  datetimeUs,
  formatDate,
  formatDatetime,
  partsOf,
  splitDatetime,
  weekOf,
  ZERO_DATETIME,
} from './temporal.ts';

interface Span {
  readonly months: number;
  readonly us: bigint;
}

const MONTHS: Readonly<Record<string, number>> = { MONTH: 1, QUARTER: 3, YEAR: 12 };

const SECOND_US = 1_000_000n;
const DAY_US = 86_400n * SECOND_US;

/** The INTERVAL units that have a fixed length. */
export const UNIT_US: ReadonlyMap<string, bigint> = new Map([
  ['MICROSECOND', 1n],
  ['SECOND', SECOND_US],
  ['MINUTE', 60n * SECOND_US],
  ['HOUR', 3_600n * SECOND_US],
  ['DAY', DAY_US],
  ['WEEK', 7n * DAY_US],
]);

/** Units in descending order: DAY_MINUTE covers all from DAY to MINUTE. */
const ORDER = ['DAY', 'HOUR', 'MINUTE', 'SECOND', 'MICROSECOND'];

/** Whether adding this unit to a DATE gives a DATETIME. */
function isTimeUnit(unit: string): boolean {
  return /HOUR|MINUTE|SECOND/.test(unit);
}

function spanOf(value: NotNull, type: SqlType, unit: string, ctx: StatementContext): Span {
  if (unit.includes('_')) return compoundSpan(writtenNumber(value, type), unit);
  if (unit === 'SECOND' && type.kind !== 'int') {
    const seconds = truncateDecimal(toDecimal(value, type, ctx), 6);
    return { months: 0, us: rescale(seconds, 6).unscaled };
  }
  const count =
    typeof value === 'string'
      ? integerPrefix(value, ctx)
      : rescale(toDecimal(value, type, ctx), 0).unscaled;
  const months = MONTHS[unit];
  if (months !== undefined) return { months: Number(count) * months, us: 0n };
  return { months: 0, us: count * (UNIT_US.get(unit) as bigint) };
}

/** The integer prefix of a string, or 0. Warns about any other characters. */
function integerPrefix(text: string, ctx: StatementContext): bigint {
  const digits = /^[-+]?\d+/.exec(text.trim())?.[0] ?? '0';
  if (digits !== text.trim()) warnTruncated(ctx, 'DECIMAL', text.trim());
  return BigInt(digits.replace('+', ''));
}

/** Formats a number with its column's full scale, because those digits form an interval field. */
function writtenNumber(value: NotNull, type: SqlType): string {
  return type.kind === 'real' && type.scale >= 0
    ? Number(value).toFixed(type.scale)
    : toText(value, type);
}

/** Parses `'1 10:30'` DAY_MINUTE: numbers with any separators, the last for the smallest unit. */
function compoundSpan(text: string, unit: string): Span {
  const sign = text.trim().startsWith('-') ? -1n : 1n;
  const numbers = text.match(/\d+/g) ?? [];
  const [from = '', to = ''] = unit.split('_');
  if (to === 'MONTH') {
    const [months = 0, years = 0] = numbers.reverse().map(Number);
    return { months: Number(sign) * (years * 12 + months), us: 0n };
  }
  const units = ORDER.slice(ORDER.indexOf(from), ORDER.indexOf(to) + 1);
  let us = 0n;
  for (const each of units.reverse()) {
    const digits = numbers.pop() ?? '0';
    const fraction = each === 'MICROSECOND' ? digits.padEnd(6, '0') : digits;
    us += BigInt(fraction) * (UNIT_US.get(each) as bigint);
  }
  return { months: 0, us: sign * us };
}

const OVERFLOW = 'Datetime function: datetime field overflow';
const LAST_DAY = 2_932_896;
const FIRST_DAY = -719_528;

/** Adds or subtracts an interval; null if the year is out of range. */
export function addSpan(datetime: number | bigint, { months, us }: Span, sign: 1 | -1): Value {
  const from = months === 0 ? datetime : addMonths(datetime, sign * months);
  if (from === undefined) return null;
  const sum = BigInt(from) + BigInt(sign) * us;
  const { days, us: clock } = splitDatetime(sum);
  return days > LAST_DAY || days < FIRST_DAY ? null : datetimeUs(days, clock);
}

/**
 * `date + INTERVAL amount unit`, or `-`. A string argument gives a string result.
 *
 * @param alwaysTimed the result is always a string with a time, as for TIMESTAMPADD
 */
export function addInterval(
  date: Compiled,
  amount: Compiled,
  unit: string,
  sign: 1 | -1,
  alwaysTimed = false,
): Compiled {
  if (date.type.kind === 'time' && !/^(?!DAY_MICRO).*(?:DAY|WEEK|MONTH|QUARTER|YEAR)/.test(unit)) {
    const scale = Math.max(date.type.scale, scaleOf(unit, amount.type));
    return ofTwo({ ...TIME, scale }, date, amount, (from, count, ctx) => {
      const { us } = spanOf(count, amount.type, unit, ctx);
      return Number(from) + sign * Number(us);
    });
  }
  const type = alwaysTimed ? TEXT : sumType(date.type, unit, amount.type);
  return ofTwo(type, date, amount, (from, count, ctx) => {
    const datetime = toNonZeroDatetime(from, date.type, ctx);
    if (datetime === null) return null;
    const sum = addSpan(datetime, spanOf(count, amount.type, unit, ctx), sign);
    if (sum === null) warnOrThrow(ctx, ER.DATETIME_FUNCTION_OVERFLOW, OVERFLOW);
    if (sum === null || type.kind !== 'string') return sum;
    const timed =
      alwaysTimed || isTimeUnit(unit) || /:|^\s*\d{9,}/.test(valueText(from, date.type));
    return timed ? formatDatetime(sum as number, -1) : formatDate(sum as number);
  });
}

function sumType(from: SqlType, unit: string, amount: SqlType): SqlType {
  if (from.kind === 'time') return { ...DATETIME, scale: from.scale };
  if (from.kind !== 'date' && from.kind !== 'datetime') return TEXT;
  if (from.kind === 'date' && !isTimeUnit(unit)) return DATE;
  const scale = Math.max(from.scale, scaleOf(unit, amount));
  const length = 19 + (scale === 0 ? 0 : scale + 1);
  return { ...(from.kind === 'date' ? DATETIME : from), length, scale };
}

/** The fractional seconds precision that the interval adds. */
function scaleOf(unit: string, amount: SqlType): number {
  if (unit.includes('MICROSECOND')) return 6;
  return unit === 'SECOND' ? digitsOfSecond(amount) : 0;
}

/** Fractional digits of a number of seconds: six for a double or a string. */
export function digitsOfSecond({ kind, scale }: SqlType): number {
  if (kind === 'int') return 0;
  return kind === 'decimal' ? Math.min(6, scale) : 6;
}

/** TIMESTAMPDIFF: whole units from `a` to `b`. */
export function unitsBetween(unit: string, a: number | bigint, b: number | bigint): Value {
  const us = BigInt(b) - BigInt(a);
  const months = MONTHS[unit];
  if (months === undefined) return toInt(us / (UNIT_US.get(unit) as bigint));
  const [from, to] = us < 0n ? [partsOf(b), partsOf(a)] : [partsOf(a), partsOf(b)];
  const begun = (to.year - from.year) * 12 + to.month - from.month;
  const whole = Math.floor((begun - (timeInMonth(to) < timeInMonth(from) ? 1 : 0)) / months);
  return us < 0n ? 0 - whole : whole;
}

function timeInMonth({ day, hour, minute, second, micro }: CalendarParts): number {
  return (((day * 24 + hour) * 60 + minute) * 60 + second) * 1_000_000 + micro;
}

/** TIMESTAMPDIFF, TIMESTAMPADD and EXTRACT. */
export function unitCall(name: string, unit: string, args: readonly Compiled[]): Compiled {
  const [first, second] = args as [Compiled, Compiled];
  if (name === 'TIMESTAMPADD') return addInterval(second, first, unit, 1, true);
  if (name === 'TIMESTAMPDIFF') {
    return of(['datetime', 'datetime'], BIGINT, (a, b) => unitsBetween(unit, a, b))(args);
  }
  const hasHours = first.type.kind === 'time' && unit.startsWith('DAY_');
  if (!hasHours && /DAY|WEEK|MONTH|QUARTER|YEAR/.test(unit)) {
    return of(['date'], BIGINT, (datetime) => extracted(unit, partsOf(datetime)))(args);
  }
  return of(['time'], BIGINT, (time) => {
    const number = extracted(unit, { ...partsOf(ZERO_DATETIME), ...clockOf(Math.abs(time)) });
    return time < 0 ? 0 - number : number;
  })(args);
}

/** EXTRACT. A compound unit concatenates its fields, two digits each. */
function extracted(unit: string, parts: CalendarParts): number {
  const { year, month, day, hour, minute, second, micro } = parts;
  if (unit === 'YEAR_MONTH') return year * 100 + month;
  if (unit === 'YEAR') return year;
  if (unit === 'QUARTER') return Math.ceil(month / 3);
  if (unit === 'MONTH') return month;
  if (unit === 'WEEK') return month === 0 ? 0 : weekOf(parts, 0)[1];
  const [from = '', to = from] = unit.split('_');
  const values = [day, hour, minute, second, micro];
  let number = 0;
  for (let at = ORDER.indexOf(from); at <= ORDER.indexOf(to); at++) {
    number = number * (ORDER[at] === 'MICROSECOND' ? 1_000_000 : 100) + (values[at] as number);
  }
  return number;
}
