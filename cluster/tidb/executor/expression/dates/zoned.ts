import { powerOfTen } from '../../../decimal.ts';
import type { SqlType } from '../../../schema/catalog-type.ts';
import { toLocal, toUtc, type Zone } from '../../../settings/time-zone.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { ofOne } from '../expression-constant.ts';
import type { Value } from '../value.ts';
import { ZERO_DATETIME } from './temporal.ts';

/**
 * The same type without its `utc` flag. TIMESTAMP columns store UTC; everywhere else a datetime is
 * in the session's time zone. Values are converted when an expression reads such a column, and when
 * they are cast to its type.
 */
export function localType(type: SqlType): SqlType {
  const { utc: _, ...local } = type;
  return local;
}

/** Converts a value of a UTC column to the session's time zone. */
export function toSessionZone(value: Value, type: SqlType, zone: Zone): Value {
  if (type.utc !== true || zone.isUtc || value === null || value === ZERO_DATETIME) return value;
  return toLocal(Number(value), zone);
}

/** Converts a value in the session's time zone to what a column of this type stores. */
export function toStoredZone(value: Value, type: SqlType, zone: Zone): Value {
  if (type.utc !== true || zone.isUtc || value === null || value === ZERO_DATETIME) return value;
  return toUtc(Number(value), zone);
}

/** NOW() in a column of this type. */
export function nowFor(type: SqlType, { nowUs, session }: StatementContext): number {
  const unit = Number(powerOfTen(6 - type.scale));
  return Number(toStoredZone(nowUs - (nowUs % unit), type, session.settings.zone));
}

/** Wraps a column reference so that it yields values in the session's time zone. */
export function columnInSessionZone(column: Compiled, zone: Zone): Compiled {
  const { type } = column;
  if (type.utc !== true || zone.isUtc) return column;
  return ofOne(localType(type), column, (us, ctx) =>
    toSessionZone(us, type, ctx.session.settings.zone),
  );
}
