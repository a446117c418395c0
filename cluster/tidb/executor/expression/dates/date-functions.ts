import { ER } from '../../../../../base/error-codes.ts';
import { daysOf } from '../../../../shared/calendar.ts';
import { SqlError } from '../../../../shared/errors.ts';
import { decimal, rescale } from '../../../decimal.ts';
import {
  BIGINT,
  DATE,
  DATETIME,
  decimalType,
  type SqlType,
  TEXT,
  TIME,
} from '../../../schema/catalog-type.ts';
import { toLocal, toUtc, zoneOf } from '../../../settings/time-zone.ts';
import { type Compiled, NO_ROW, type StatementContext } from '../../context.ts';
import { type Build, type FunctionTable, of } from '../call.ts';
import {
  type NotNull,
  toDatetime,
  toDecimal,
  toNonZeroDatetime,
  toText,
  toTime,
  warnOrThrow,
} from '../coerce.ts';
import { computed, constant, ofOne, ofTwo } from '../expression-constant.ts';
import type { Value } from '../value.ts';
import { DAY_NAMES, dateFormat, MONTH_NAMES, parseByFormat, timeFormat } from './date-format.ts';
import { addSpan, digitsOfSecond } from './interval.ts';
import { partialDate } from './parse-datetime.ts';
import {
  type CalendarParts,
  clockOf,
  DAY_US,
  type Datetime,
  datetimeUs,
  dayOfYear,
  MAX_TIME,
  midnightOf,
  monthLength,
  partsOf,
  roundTime,
  SHORTEST_SCALE,
  splitDatetime,
  weekday,
  weekOf,
  yearOfDigits,
  ZERO_DATETIME,
} from './temporal.ts';

const EXACT_DATETIME: SqlType = { ...DATETIME, scale: SHORTEST_SCALE };
const DAYS = new Map(DAY_NAMES.map((name, day) => [name, day]));
const WEEKDAY: SqlType = { ...TEXT, length: 10, numbers: DAYS };
const EXACT_TIME: SqlType = { ...TIME, scale: SHORTEST_SCALE };
/** Result types of ADDTIME and SUBTIME: six fractional digits, or none. */
const DATETIME_SUM: SqlType = { ...DATETIME, scale: -1 };
const TIME_SUM: SqlType = { ...TIME, scale: -1 };
/** TO_DAYS of 1 January 1970. */
const EPOCH_DAYS = 719_528;
/** TO_DAYS of a day after the year 9999. */
const END_DAYS = 3_652_500;
const DAY_SECONDS = 86_400;

function part(read: (datetime: Datetime) => number): readonly [1, 1, Build] {
  return [1, 1, of(['datetime'], BIGINT, read)];
}

/** Like `part`, for functions that also accept 0000-00-00. */
function partOrZero(read: (parts: CalendarParts) => number): readonly [1, 1, Build] {
  return [1, 1, of(['date'], BIGINT, (date) => read(partsOf(date)))];
}

function clockPart(name: 'hour' | 'minute' | 'second' | 'micro'): readonly [1, 1, Build] {
  return [1, 1, of(['time'], BIGINT, (time) => clockOf(Math.abs(time))[name])];
}

function week(datetime: Datetime, mode = 0): number {
  return weekOf(partsOf(datetime), mode & 7)[1];
}

function yearWeek(datetime: Datetime, mode = 0): number {
  const [year, number] = weekOf(partsOf(datetime), mode & 7, true);
  return year * 100 + number;
}

function seconds(time: number): number {
  return Math.trunc(time / 1_000_000);
}

function clipped(us: number): number {
  return Math.max(-MAX_TIME, Math.min(MAX_TIME, us));
}

export const DATE_FUNCTIONS: FunctionTable = {
  ADDTIME: [2, 2, (args) => shifted(args, 1)],
  CONVERT_TZ: [3, 3, of(['datetime', 'text', 'text'], EXACT_DATETIME, convertZone)],
  CURDATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(ctx.nowUs))],
  CURRENT_DATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(ctx.nowUs))],
  CURRENT_TIME: [0, 1, now('CURRENT_TIME')],
  CURTIME: [0, 1, now('CURTIME')],
  DATE: [1, 1, of(['datetime'], DATE, midnightOf)],
  DATEDIFF: [
    2,
    2,
    of(['datetime', 'datetime'], BIGINT, (a, b) => splitDatetime(a).days - splitDatetime(b).days),
  ],
  DATE_FORMAT: [2, 2, of(['datetime', 'text'], TEXT, dateFormat)],
  DAY: partOrZero(({ day }) => day),
  DAYNAME: [
    1,
    1,
    of(['datetime'], WEEKDAY, (a) => DAY_NAMES[weekday(splitDatetime(a).days)] as string),
  ],
  DAYOFMONTH: partOrZero(({ day }) => day),
  DAYOFWEEK: part((a) => ((weekday(splitDatetime(a).days) + 1) % 7) + 1),
  DAYOFYEAR: part((a) => dayOfYear(partsOf(a))),
  FROM_DAYS: [1, 1, of(['count'], DATE, fromDays)],
  FROM_UNIXTIME: [1, 2, fromUnixTime],
  HOUR: clockPart('hour'),
  LAST_DAY: [1, 1, of(['datetime'], DATE, lastDay)],
  LOCALTIME: [0, 1, now('LOCALTIME')],
  LOCALTIMESTAMP: [0, 1, now('LOCALTIMESTAMP')],
  CURRENT_TIMESTAMP: [0, 1, now('CURRENT_TIMESTAMP')],
  MAKEDATE: [2, 2, of(['count', 'count'], DATE, makeDate)],
  MAKETIME: [3, 3, of(['count', 'count', 'real'], EXACT_TIME, makeTime)],
  MICROSECOND: clockPart('micro'),
  MINUTE: clockPart('minute'),
  MONTH: partOrZero(({ month }) => month),
  MONTHNAME: [1, 1, of(['datetime'], TEXT, (a) => MONTH_NAMES[partsOf(a).month - 1] as string)],
  NOW: [0, 1, now('NOW')],
  QUARTER: partOrZero(({ month }) => Math.ceil(month / 3)),
  SECOND: clockPart('second'),
  SEC_TO_TIME: [1, 1, secondsToTime],
  STR_TO_DATE: [2, 2, strToDate],
  SUBTIME: [2, 2, (args) => shifted(args, -1)],
  SYSDATE: [0, 1, now('SYSDATE')],
  TIME: [1, 1, timeOfString],
  TIMEDIFF: [2, 2, timeDifference],
  TIMESTAMP: [1, 2, of(['datetime', 'time'], EXACT_DATETIME, (a, b = 0) => later(a, b, 1))],
  TIME_FORMAT: [2, 2, of(['time', 'text'], TEXT, timeFormat)],
  TIME_TO_SEC: [1, 1, of(['time'], BIGINT, seconds)],
  TO_DAYS: part((a) => splitDatetime(a).days + EPOCH_DAYS),
  TO_SECONDS: part((a) => {
    const { days, us } = splitDatetime(a);
    return (days + EPOCH_DAYS) * DAY_SECONDS + seconds(us);
  }),
  UNIX_TIMESTAMP: [0, 1, unixTimestamp],
  UTC_DATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(utcNow(ctx)))],
  UTC_TIME: [0, 1, now('UTC_TIME')],
  UTC_TIMESTAMP: [0, 1, now('UTC_TIMESTAMP')],
  WEEK: [1, 2, of(['datetime', 'count'], BIGINT, week)],
  WEEKDAY: part((a) => weekday(splitDatetime(a).days)),
  WEEKOFYEAR: part((a) => week(a, 3)),
  YEAR: partOrZero(({ year }) => year),
  YEARWEEK: [1, 2, of(['datetime', 'count'], BIGINT, yearWeek)],
};

function secondsToTime(args: readonly Compiled[]): Compiled {
  const type = { ...TIME, scale: digitsOfSecond((args[0] as Compiled).type) };
  return of(['real'], type, (a) => clipped(Math.round(a * 1_000_000)))(args);
}

/** TIME() converts its argument to a string first, even a date. */
function timeOfString(args: readonly Compiled[]): Compiled {
  const [arg] = args as [Compiled];
  return ofOne(EXACT_TIME, arg, (value, ctx) => toTime(toText(value, arg.type), TEXT, ctx) ?? 0);
}

function later(datetime: Datetime, us: number | bigint, sign: 1 | -1): Value {
  return addSpan(datetime, { months: 0, us: BigInt(us) }, sign);
}

/** Days before the year 1 or after 9999 become the zero date. */
function fromDays(days: number): Datetime {
  return days < 366 || days >= END_DAYS ? ZERO_DATETIME : datetimeUs(days - EPOCH_DAYS, 0);
}

function utcNow({ nowUs, session }: StatementContext): number {
  return toUtc(nowUs, session.settings.zone);
}

/** NOW and its synonyms. The argument is the fractional seconds precision. */
function now(name: string): Build {
  const isTime = /^(?:CURTIME|CURRENT_TIME|UTC_TIME)$/.test(name);
  const isUtc = name.startsWith('UTC');
  return ([precision]) => {
    const base = isTime ? TIME : DATETIME;
    const shown = Math.min(6, Number(precision?.literal ?? (precision === undefined ? 0 : 6)));
    const width = (isTime ? 10 : 19) + (shown === 0 ? 0 : shown + 1);
    const type: SqlType = { ...base, length: width, scale: shown };
    return constant(type, (ctx) => {
      const digits = precision === undefined ? 0 : Number(precision.evaluate(ctx, NO_ROW, 0));
      if (digits > 6) {
        const detail = `specified for '${name.toLowerCase()}'. Maximum is 6.`;
        throw new SqlError(ER.TOO_BIG_PRECISION, `Too-big precision ${digits} ${detail}`);
      }
      const us = isUtc ? utcNow(ctx) : ctx.nowUs;
      const unit = 10n ** BigInt(6 - digits);
      const datetime = roundTime(Number((BigInt(us) / unit) * unit), digits);
      return isTime ? splitDatetime(datetime).us : datetime;
    });
  };
}

function lastDay(datetime: Datetime): Datetime {
  const { year, month } = partsOf(datetime);
  return datetimeUs(daysOf(year, month, monthLength(year, month)), 0);
}

function makeDate(year: number, day: number): Value {
  if (day <= 0 || year < 0 || year > 9999) return null;
  const full = year < 100 ? yearOfDigits(year) : year;
  return later(datetimeUs(daysOf(full, 1, 1), 0), BigInt(day - 1) * BigInt(DAY_US), 1);
}

function makeTime(hour: number, minute: number, second: number): Value {
  if (minute < 0 || minute > 59 || second < 0 || second >= 60) return null;
  const us = (Math.abs(hour) * 60 + minute) * 60_000_000 + Math.round(second * 1_000_000);
  return clipped(hour < 0 ? -us : us);
}

function convertZone(datetime: Datetime, from: string, to: string): Value {
  try {
    return toLocal(toUtc(Number(datetime), zoneOf(from)), zoneOf(to));
  } catch (error) {
    if (error instanceof SqlError && error.code === ER.NOT_SUPPORTED_YET) throw error;
    return null;
  }
}

/** Seconds since 1970, with a fraction if the argument has one. */
function unixTimestamp([arg]: readonly Compiled[]): Compiled {
  if (arg === undefined) return constant(BIGINT, (ctx) => Math.floor(utcNow(ctx) / 1_000_000));
  const { kind, scale } = arg.type;
  const whole = kind === 'date' || kind === 'int' || (scale === 0 && kind !== 'string');
  return ofOne(whole ? BIGINT : { ...decimalType(18, 6), ownDigits: true }, arg, (value, ctx) => {
    const datetime = toDatetime(value, arg.type, ctx);
    if (datetime === null) return null;
    const us = Math.max(0, toUtc(Number(datetime), ctx.session.settings.zone));
    if (whole) return Math.floor(us / 1_000_000);
    const digits = /\.(\d{1,6})\s*$/.exec(toText(value, arg.type))?.[1]?.length ?? 0;
    return rescale(decimal(BigInt(us), 6), digits);
  });
}

function fromUnixTime(args: readonly Compiled[]): Compiled {
  const [arg, format] = args as [Compiled, Compiled | undefined];
  const local = (value: NotNull, ctx: StatementContext): number | null => {
    const us = rescale(toDecimal(value, arg.type, ctx), 6).unscaled;
    if (us < 0n || us >= 32_536_771_200_000_000n) return null;
    return toLocal(Number(us), ctx.session.settings.zone);
  };
  if (format === undefined)
    return ofOne({ ...DATETIME, scale: digitsOfSecond(arg.type) }, arg, local);
  return ofTwo(TEXT, arg, format, (value, pattern, ctx) => {
    const datetime = local(value, ctx);
    return datetime === null ? null : dateFormat(datetime, toText(pattern, format.type));
  });
}

function strToDate(args: readonly Compiled[]): Compiled {
  const [text, format] = args as [Compiled, Compiled];
  return ofTwo(TEXT, text, format, (value, pattern, ctx) => {
    const given = toText(value, text.type);
    const found = parseByFormat(given, toText(pattern, format.type));
    if (found?.isPartial && !ctx.session.settings.modes.noZeroDate) {
      throw partialDate();
    }
    if (found === undefined || found.isPartial) {
      warnOrThrow(
        ctx,
        ER.WRONG_VALUE_FOR_TYPE,
        `Incorrect datetime value: '${given}' for function str_to_date`,
      );
      return null;
    }
    if (found.hasMore)
      ctx.warn(ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect datetime value: '${given}'`);
    return found.text;
  });
}

/** Whether a value is a date or datetime rather than a time. */
function isDatetime(value: Value, { kind }: SqlType): boolean {
  if (kind === 'datetime' || kind === 'date') return true;
  return typeof value === 'string' && /^\s*\d+-\d+-\d+/.test(value);
}

function timeDifference(args: readonly Compiled[]): Compiled {
  const [left, right] = args as [Compiled, Compiled];
  return ofTwo(EXACT_TIME, left, right, (a, b, ctx) => {
    if (isDatetime(a, left.type) !== isDatetime(b, right.type)) return null;
    const read = isDatetime(a, left.type) ? toDatetime : toTime;
    const [x, y] = [read(a, left.type, ctx), read(b, right.type, ctx)];
    return x === null || y === null ? null : clipped(Number(BigInt(x) - BigInt(y)));
  });
}

/** ADDTIME and SUBTIME. A string argument gives a string result. */
function shifted(args: readonly Compiled[], sign: 1 | -1): Compiled {
  const [left, right] = args as [Compiled, Compiled];
  const { kind } = left.type;
  const dated = kind === 'datetime' || kind === 'date';
  const type = dated ? DATETIME_SUM : kind === 'time' ? TIME_SUM : TEXT;
  return computed(type, [left, right], (ctx, chunk, row) => {
    const value = left.evaluate(ctx, chunk, row);
    const added = right.evaluate(ctx, chunk, row);
    const time = added === null ? null : toTime(added, right.type, ctx);
    if (value === null || time === null) return null;
    const datetime = isDatetime(value, left.type);
    const from = (datetime ? toNonZeroDatetime : toTime)(value, left.type, ctx);
    if (from === null) return null;
    const sum = datetime ? later(from, time, sign) : clipped(Number(from) + sign * time);
    if (sum === null || type.kind !== 'string') return sum;
    return toText(sum, datetime ? DATETIME_SUM : TIME_SUM);
  });
}
