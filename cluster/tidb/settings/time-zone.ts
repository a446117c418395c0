import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';

export interface Zone {
  /** The value of `@@time_zone`. */
  readonly name: string;
  readonly isUtc: boolean;
  /** Offset from UTC, µs. */
  readonly aheadUs: number;
}

const MINUTE_US = 60_000_000;
/** Offsets range from -12:59 to +14:00. */
const WEST_MINUTES = 12 * 60 + 59;
const EAST_MINUTES = 14 * 60;

/** Parses a `time_zone` value. Throws 1298 if it is invalid, and 1235 for a named zone. */
export function zoneOf(name: string): Zone {
  if (/^system$/i.test(name)) return fixed('SYSTEM', 0);
  if (/^utc$/i.test(name)) return fixed(name, 0);
  // Named zones have daylight saving rules, which are not simulated.
  if (REGION.test(name)) throw notSimulated(`the time zone ${name}; an offset works: +01:00`);
  const [, sign, hours, rest] = /^([+-])(\d{1,2}):([0-5]?\d)$/.exec(name) ?? [];
  const minutes = Number(hours) * 60 + Number(rest);
  if (sign === '-' && minutes <= WEST_MINUTES) return fixed(name, -minutes);
  if (sign === '+' && minutes <= EAST_MINUTES) return fixed(name, minutes);
  throw new SqlError(ER.UNKNOWN_TIME_ZONE, `Unknown or incorrect time zone: '${name}'`);
}

function fixed(name: string, minutes: number): Zone {
  return { name, isUtc: minutes === 0, aheadUs: minutes * MINUTE_US };
}

const REGION =
  /^(?:africa|america|antarctica|arctic|asia|atlantic|australia|brazil|canada|chile|europe|indian|mexico|pacific|us)\/|^(?:cet|cst6cdt|cuba|eet|egypt|eire|est|est5edt|gb|gmt|greenwich|hongkong|hst|iceland|iran|israel|jamaica|japan|met|mst|mst7mdt|nz|poland|portugal|prc|pst8pdt|roc|rok|singapore|turkey|universal|wet|zulu)$/i;

export function toLocal(utcUs: number, zone: Zone): number {
  return utcUs + zone.aheadUs;
}

/** Converts a local time to UTC. */
export function toUtc(localUs: number, zone: Zone): number {
  return localUs - zone.aheadUs;
}
