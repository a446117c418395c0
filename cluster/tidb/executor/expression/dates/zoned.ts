import type { SqlType } from '../../../schema/catalog-type.ts';
import { toLocal, toUtc, type Zone } from '../../../settings/time-zone.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { powerOfTen } from '../decimal.ts';
import { ofOne } from '../expression-constant.ts';
import type { Value } from '../value.ts';
import { ZERO_MOMENT } from './temporal.ts';

/**
 * TIMESTAMP columns hold moments of UTC, and so their type says (`utc`). Everywhere else a moment
 * is what the session's clocks show: a column is shifted when an expression names it, and a value
 * when it is cast to the column's type.
 */
export function localType(type: SqlType): SqlType {
  const { utc: _, ...local } = type;
  return local;
}

/** A moment of a UTC column, as the session's clocks show it. */
export function shownMoment(value: Value, type: SqlType, zone: Zone): Value {
  if (type.utc !== true || zone.isUtc || value === null || value === ZERO_MOMENT) return value;
  return toLocal(Number(value), zone);
}

/** A moment on the session's clocks, as a column of this type holds it. */
export function heldMoment(value: Value, type: SqlType, zone: Zone): Value {
  if (type.utc !== true || zone.isUtc || value === null || value === ZERO_MOMENT) return value;
  return toUtc(Number(value), zone);
}

/** NOW() in a column of this type. */
export function nowFor(type: SqlType, { nowUs, session }: StatementContext): number {
  const unit = Number(powerOfTen(6 - type.scale));
  return Number(heldMoment(nowUs - (nowUs % unit), type, session.settings.zone));
}

/** A column as expressions see it. */
export function shownColumn(column: Compiled, zone: Zone): Compiled {
  const { type } = column;
  if (type.utc !== true || zone.isUtc) return column;
  return ofOne(localType(type), column, (us, ctx) =>
    shownMoment(us, type, ctx.session.settings.zone),
  );
}
