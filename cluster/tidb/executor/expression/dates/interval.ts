import { toInt } from '../../../../shared/datum.ts';
import { BIGINT, DATE, DATETIME, type SqlType, TEXT, TIME } from '../../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { of } from '../call.ts';
import { complain, type NotNull, toDecimal, toRealDay, toText, warnTruncated } from '../coerce.ts';
import { rescale, truncateDecimal } from '../decimal.ts';
import { ofTwo } from '../expression-constant.ts';
import { type Value, valueText } from '../value.ts';
import {
  addMonths,
  type CalendarParts,
  clockOf,
  formatDate,
  formatDatetime,
  momentOf,
  momentUs,
  partsOf,
  weekOf,
  ZERO_MOMENT,
} from './temporal.ts';

interface Span {
  readonly months: number;
  readonly us: bigint;
}

const MONTHS: Readonly<Record<string, number>> = { MONTH: 1, QUARTER: 3, YEAR: 12 };

const SECOND_US = 1_000_000n;
const DAY_US = 86_400n * SECOND_US;

/** Units of INTERVAL that always last as long. */
export const UNIT_US: ReadonlyMap<string, bigint> = new Map([
  ['MICROSECOND', 1n],
  ['SECOND', SECOND_US],
  ['MINUTE', 60n * SECOND_US],
  ['HOUR', 3_600n * SECOND_US],
  ['DAY', DAY_US],
  ['WEEK', 7n * DAY_US],
]);

/** Units in falling order: DAY_MINUTE is made of all from DAY to MINUTE. */
const ORDER = ['DAY', 'HOUR', 'MINUTE', 'SECOND', 'MICROSECOND'];

/** Whether a moment needs a time of day after something in this unit was added. */
function isOfDay(unit: string): boolean {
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
      ? wholeIn(value, ctx)
      : rescale(toDecimal(value, type, ctx), 0).unscaled;
  const months = MONTHS[unit];
  if (months !== undefined) return { months: Number(count) * months, us: 0n };
  return { months: 0, us: count * (UNIT_US.get(unit) as bigint) };
}

/** The whole number that a text begins with, or 0; warns if it says anything else. */
function wholeIn(text: string, ctx: StatementContext): bigint {
  const digits = /^[-+]?\d+/.exec(text.trim())?.[0] ?? '0';
  if (digits !== text.trim()) warnTruncated(ctx, 'DECIMAL', text.trim());
  return BigInt(digits.replace('+', ''));
}

/** A number with all digits that its column has behind the point: each is a part of the span. */
function writtenNumber(value: NotNull, type: SqlType): string {
  return type.kind === 'real' && type.scale >= 0
    ? Number(value).toFixed(type.scale)
    : toText(value, type);
}

/** `'1 10:30'` DAY_MINUTE: numbers with anything between them; the last is the smallest unit. */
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

/** A moment some time later or earlier; null where there is no such year. */
export function moved(moment: number | bigint, { months, us }: Span, sign: 1 | -1): Value {
  const from = months === 0 ? moment : addMonths(moment, sign * months);
  if (from === undefined) return null;
  const sum = BigInt(from) + BigInt(sign) * us;
  const { days, us: clock } = momentOf(sum);
  return days > LAST_DAY || days < FIRST_DAY ? null : momentUs(days, clock);
}

/**
 * `date + INTERVAL amount unit`, or `-`. A text stays one.
 *
 * @param alwaysTimed the sum is a text with a time of day, as that of TIMESTAMPADD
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
    const moment = toRealDay(from, date.type, ctx);
    if (moment === null) return null;
    const sum = moved(moment, spanOf(count, amount.type, unit, ctx), sign);
    if (sum === null) complain(ctx, 1441, OVERFLOW);
    if (sum === null || type.kind !== 'string') return sum;
    const timed = alwaysTimed || isOfDay(unit) || /:|^\s*\d{9,}/.test(valueText(from, date.type));
    return timed ? formatDatetime(sum as number, -1) : formatDate(sum as number);
  });
}

function sumType(from: SqlType, unit: string, amount: SqlType): SqlType {
  if (from.kind === 'time') return { ...DATETIME, scale: from.scale };
  if (from.kind !== 'date' && from.kind !== 'datetime') return TEXT;
  if (from.kind === 'date' && !isOfDay(unit)) return DATE;
  const scale = Math.max(from.scale, scaleOf(unit, amount));
  const length = 19 + (scale === 0 ? 0 : scale + 1);
  return { ...(from.kind === 'date' ? DATETIME : from), length, scale };
}

/** Digits of a second that are added. */
function scaleOf(unit: string, amount: SqlType): number {
  if (unit.includes('MICROSECOND')) return 6;
  return unit === 'SECOND' ? digitsOfSecond(amount) : 0;
}

/** Digits of a second in a number of them: six of a double or a text. */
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
    return of(['moment', 'moment'], BIGINT, (a, b) => unitsBetween(unit, a, b))(args);
  }
  const hasHours = first.type.kind === 'time' && unit.startsWith('DAY_');
  if (!hasHours && /DAY|WEEK|MONTH|QUARTER|YEAR/.test(unit)) {
    return of(['date'], BIGINT, (moment) => extracted(unit, partsOf(moment)))(args);
  }
  return of(['time'], BIGINT, (time) => {
    const number = extracted(unit, { ...partsOf(ZERO_MOMENT), ...clockOf(Math.abs(time)) });
    return time < 0 ? 0 - number : number;
  })(args);
}

/** EXTRACT: a compound unit makes one number of several, two digits each. */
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
