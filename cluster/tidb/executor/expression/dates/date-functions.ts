import { daysOf } from '../../../../shared/calendar.ts';
import { SqlError } from '../../../../shared/errors.ts';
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
  complain,
  type NotNull,
  toDatetime,
  toDecimal,
  toRealDay,
  toText,
  toTime,
} from '../coerce.ts';
import { decimal, rescale } from '../decimal.ts';
import { computed, constant, ofOne, ofTwo } from '../expression-constant.ts';
import type { Value } from '../value.ts';
import { DAY_NAMES, MONTH_NAMES, readMoment, spellMoment, spellTime } from './date-format.ts';
import { digitsOfSecond, moved } from './interval.ts';
import { partialDate } from './parse-moment.ts';
import {
  type CalendarParts,
  clockOf,
  DAY_US,
  dayOfYear,
  ITS_OWN_SCALE,
  LONGEST_TIME,
  type Moment,
  midnightOf,
  momentOf,
  momentUs,
  monthLength,
  partsOf,
  roundTime,
  weekday,
  weekOf,
  yearOfDigits,
  ZERO_MOMENT,
} from './temporal.ts';

const MOMENT: SqlType = { ...DATETIME, scale: ITS_OWN_SCALE };
const DAYS = new Map(DAY_NAMES.map((name, day) => [name, day]));
const WEEKDAY: SqlType = { ...TEXT, length: 10, numbers: DAYS };
const SPAN: SqlType = { ...TIME, scale: ITS_OWN_SCALE };
/** Types of ADDTIME and SUBTIME: six digits of a second, or none. */
const SUM_OF_MOMENT: SqlType = { ...DATETIME, scale: -1 };
const SUM_OF_SPAN: SqlType = { ...TIME, scale: -1 };
/** TO_DAYS of 1 January 1970. */
const EPOCH_DAYS = 719_528;
/** TO_DAYS of a day behind the year 9999. */
const END_DAYS = 3_652_500;
const DAY_SECONDS = 86_400;

function part(read: (moment: Moment) => number): readonly [1, 1, Build] {
  return [1, 1, of(['moment'], BIGINT, read)];
}

/** The same for a function that also takes 0000-00-00 apart. */
function written(read: (parts: CalendarParts) => number): readonly [1, 1, Build] {
  return [1, 1, of(['date'], BIGINT, (date) => read(partsOf(date)))];
}

function clockPart(name: 'hour' | 'minute' | 'second' | 'micro'): readonly [1, 1, Build] {
  return [1, 1, of(['time'], BIGINT, (time) => clockOf(Math.abs(time))[name])];
}

function week(moment: Moment, mode = 0): number {
  return weekOf(partsOf(moment), mode & 7)[1];
}

function yearWeek(moment: Moment, mode = 0): number {
  const [year, number] = weekOf(partsOf(moment), mode & 7, true);
  return year * 100 + number;
}

function seconds(time: number): number {
  return Math.trunc(time / 1_000_000);
}

function clipped(us: number): number {
  return Math.max(-LONGEST_TIME, Math.min(LONGEST_TIME, us));
}

export const DATE_FUNCTIONS: FunctionTable = {
  ADDTIME: [2, 2, (args) => shifted(args, 1)],
  CONVERT_TZ: [3, 3, of(['moment', 'text', 'text'], MOMENT, convertZone)],
  CURDATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(ctx.nowUs))],
  CURRENT_DATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(ctx.nowUs))],
  CURRENT_TIME: [0, 1, now('CURRENT_TIME')],
  CURTIME: [0, 1, now('CURTIME')],
  DATE: [1, 1, of(['moment'], DATE, midnightOf)],
  DATEDIFF: [2, 2, of(['moment', 'moment'], BIGINT, (a, b) => momentOf(a).days - momentOf(b).days)],
  DATE_FORMAT: [2, 2, of(['moment', 'text'], TEXT, spellMoment)],
  DAY: written(({ day }) => day),
  DAYNAME: [1, 1, of(['moment'], WEEKDAY, (a) => DAY_NAMES[weekday(momentOf(a).days)] as string)],
  DAYOFMONTH: written(({ day }) => day),
  DAYOFWEEK: part((a) => ((weekday(momentOf(a).days) + 1) % 7) + 1),
  DAYOFYEAR: part((a) => dayOfYear(partsOf(a))),
  FROM_DAYS: [1, 1, of(['count'], DATE, fromDays)],
  FROM_UNIXTIME: [1, 2, fromUnixTime],
  HOUR: clockPart('hour'),
  LAST_DAY: [1, 1, of(['moment'], DATE, lastDay)],
  LOCALTIME: [0, 1, now('LOCALTIME')],
  LOCALTIMESTAMP: [0, 1, now('LOCALTIMESTAMP')],
  CURRENT_TIMESTAMP: [0, 1, now('CURRENT_TIMESTAMP')],
  MAKEDATE: [2, 2, of(['count', 'count'], DATE, makeDate)],
  MAKETIME: [3, 3, of(['count', 'count', 'real'], SPAN, makeTime)],
  MICROSECOND: clockPart('micro'),
  MINUTE: clockPart('minute'),
  MONTH: written(({ month }) => month),
  MONTHNAME: [1, 1, of(['moment'], TEXT, (a) => MONTH_NAMES[partsOf(a).month - 1] as string)],
  NOW: [0, 1, now('NOW')],
  QUARTER: written(({ month }) => Math.ceil(month / 3)),
  SECOND: clockPart('second'),
  SEC_TO_TIME: [1, 1, secondsToTime],
  STR_TO_DATE: [2, 2, strToDate],
  SUBTIME: [2, 2, (args) => shifted(args, -1)],
  SYSDATE: [0, 1, now('SYSDATE')],
  TIME: [1, 1, clockOfText],
  TIMEDIFF: [2, 2, timeDifference],
  TIMESTAMP: [1, 2, of(['moment', 'time'], MOMENT, (a, b = 0) => later(a, b, 1))],
  TIME_FORMAT: [2, 2, of(['time', 'text'], TEXT, spellTime)],
  TIME_TO_SEC: [1, 1, of(['time'], BIGINT, seconds)],
  TO_DAYS: part((a) => momentOf(a).days + EPOCH_DAYS),
  TO_SECONDS: part((a) => {
    const { days, us } = momentOf(a);
    return (days + EPOCH_DAYS) * DAY_SECONDS + seconds(us);
  }),
  UNIX_TIMESTAMP: [0, 1, unixTimestamp],
  UTC_DATE: [0, 0, () => constant(DATE, (ctx) => midnightOf(utcNow(ctx)))],
  UTC_TIME: [0, 1, now('UTC_TIME')],
  UTC_TIMESTAMP: [0, 1, now('UTC_TIMESTAMP')],
  WEEK: [1, 2, of(['moment', 'count'], BIGINT, week)],
  WEEKDAY: part((a) => weekday(momentOf(a).days)),
  WEEKOFYEAR: part((a) => week(a, 3)),
  YEAR: written(({ year }) => year),
  YEARWEEK: [1, 2, of(['moment', 'count'], BIGINT, yearWeek)],
};

function secondsToTime(args: readonly Compiled[]): Compiled {
  const type = { ...TIME, scale: digitsOfSecond((args[0] as Compiled).type) };
  return of(['real'], type, (a) => clipped(Math.round(a * 1_000_000)))(args);
}

/** TIME reads its argument as text, even if that is a date. */
function clockOfText(args: readonly Compiled[]): Compiled {
  const [arg] = args as [Compiled];
  return ofOne(SPAN, arg, (value, ctx) => toTime(toText(value, arg.type), TEXT, ctx) ?? 0);
}

function later(moment: Moment, us: number | bigint, sign: 1 | -1): Value {
  return moved(moment, { months: 0, us: BigInt(us) }, sign);
}

/** There are no days before the year 1 and after 9999. */
function fromDays(days: number): Moment {
  return days < 366 || days >= END_DAYS ? ZERO_MOMENT : momentUs(days - EPOCH_DAYS, 0);
}

function utcNow({ nowUs, session }: StatementContext): number {
  return toUtc(nowUs, session.settings.zone);
}

/** NOW and its like; the argument is how many digits of a second to show. */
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
        const said = `specified for '${name.toLowerCase()}'. Maximum is 6.`;
        throw new SqlError(1426, `Too-big precision ${digits} ${said}`);
      }
      const us = isUtc ? utcNow(ctx) : ctx.nowUs;
      const unit = 10n ** BigInt(6 - digits);
      const moment = roundTime(Number((BigInt(us) / unit) * unit), digits);
      return isTime ? momentOf(moment).us : moment;
    });
  };
}

function lastDay(moment: Moment): Moment {
  const { year, month } = partsOf(moment);
  return momentUs(daysOf(year, month, monthLength(year, month)), 0);
}

function makeDate(year: number, day: number): Value {
  if (day <= 0 || year < 0 || year > 9999) return null;
  const full = year < 100 ? yearOfDigits(year) : year;
  return later(momentUs(daysOf(full, 1, 1), 0), BigInt(day - 1) * BigInt(DAY_US), 1);
}

function makeTime(hour: number, minute: number, second: number): Value {
  if (minute < 0 || minute > 59 || second < 0 || second >= 60) return null;
  const us = (Math.abs(hour) * 60 + minute) * 60_000_000 + Math.round(second * 1_000_000);
  return clipped(hour < 0 ? -us : us);
}

function convertZone(moment: Moment, from: string, to: string): Value {
  try {
    return toLocal(toUtc(Number(moment), zoneOf(from)), zoneOf(to));
  } catch (error) {
    if (error instanceof SqlError && error.code === 1235) throw error;
    return null;
  }
}

/** Seconds since 1970, with their fraction if the moment has one. */
function unixTimestamp([arg]: readonly Compiled[]): Compiled {
  if (arg === undefined) return constant(BIGINT, (ctx) => Math.floor(utcNow(ctx) / 1_000_000));
  const { kind, scale } = arg.type;
  const whole = kind === 'date' || kind === 'int' || (scale === 0 && kind !== 'string');
  return ofOne(whole ? BIGINT : { ...decimalType(18, 6), ownDigits: true }, arg, (value, ctx) => {
    const moment = toDatetime(value, arg.type, ctx);
    if (moment === null) return null;
    const us = Math.max(0, toUtc(Number(moment), ctx.session.settings.zone));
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
  return ofTwo(TEXT, arg, format, (value, spelling, ctx) => {
    const moment = local(value, ctx);
    return moment === null ? null : spellMoment(moment, toText(spelling, format.type));
  });
}

function strToDate(args: readonly Compiled[]): Compiled {
  const [text, format] = args as [Compiled, Compiled];
  return ofTwo(TEXT, text, format, (value, spelling, ctx) => {
    const given = toText(value, text.type);
    const found = readMoment(given, toText(spelling, format.type));
    if (found?.isPartial && !ctx.session.settings.modes.noZeroDate) {
      throw partialDate();
    }
    if (found === undefined || found.isPartial) {
      complain(ctx, 1411, `Incorrect datetime value: '${given}' for function str_to_date`);
      return null;
    }
    if (found.hasMore) ctx.warn(1292, `Truncated incorrect datetime value: '${given}'`);
    return found.text;
  });
}

/** Whether a value is a moment rather than a time of day. */
function isMoment(value: Value, { kind }: SqlType): boolean {
  if (kind === 'datetime' || kind === 'date') return true;
  return typeof value === 'string' && /^\s*\d+-\d+-\d+/.test(value);
}

function timeDifference(args: readonly Compiled[]): Compiled {
  const [left, right] = args as [Compiled, Compiled];
  return ofTwo(SPAN, left, right, (a, b, ctx) => {
    if (isMoment(a, left.type) !== isMoment(b, right.type)) return null;
    const read = isMoment(a, left.type) ? toDatetime : toTime;
    const [x, y] = [read(a, left.type, ctx), read(b, right.type, ctx)];
    return x === null || y === null ? null : clipped(Number(BigInt(x) - BigInt(y)));
  });
}

/** ADDTIME and SUBTIME: a text stays one. */
function shifted(args: readonly Compiled[], sign: 1 | -1): Compiled {
  const [left, right] = args as [Compiled, Compiled];
  const { kind } = left.type;
  const dated = kind === 'datetime' || kind === 'date';
  const type = dated ? SUM_OF_MOMENT : kind === 'time' ? SUM_OF_SPAN : TEXT;
  return computed(type, [left, right], (ctx, chunk, row) => {
    const value = left.evaluate(ctx, chunk, row);
    const added = right.evaluate(ctx, chunk, row);
    const time = added === null ? null : toTime(added, right.type, ctx);
    if (value === null || time === null) return null;
    const moment = isMoment(value, left.type);
    const from = (moment ? toRealDay : toTime)(value, left.type, ctx);
    if (from === null) return null;
    const sum = moment ? later(from, time, sign) : clipped(Number(from) + sign * time);
    if (sum === null || type.kind !== 'string') return sum;
    return toText(sum, moment ? SUM_OF_MOMENT : SUM_OF_SPAN);
  });
}
