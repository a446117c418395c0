/**
 * MODIFY COLUMN and CHANGE COLUMN: which changes are allowed, and how values are converted. Source:
 * TiDB `ddl/modify_column.go`, `types/field_type.go`.
 */

import { ER } from '../../../base/error-codes.ts';
import { charsetName } from '../../shared/charsets.ts';
import { trimEnd } from '../../shared/collations/sort-key.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Stored } from '../../shared/key.ts';
import { isDated, isTemporal, toText } from '../executor/expression/coerce.ts';
import { localType, nowFor, toSessionZone } from '../executor/expression/dates/zoned.ts';
import { fromStored, toStored } from '../executor/expression/value.ts';
import { applySqlMode } from '../executor/write/assign.ts';
import { type ConversionIssue, convert } from '../executor/write/fit.ts';
import { invalidAutoRandom } from '../schema/auto-random.ts';
import { type ColumnInfo, primaryKey, type TableInfo } from '../schema/catalog.ts';
import { integerRange, type SqlType, storageKind, typeText } from '../schema/catalog-type.ts';
import { dependencyOn, unsupportedOnGenerated } from '../schema/generated-columns.ts';
import { collationOfType } from '../schema/resolve-collation.ts';
import type { StatementSession } from '../session/statement-session.ts';

export function unsupportedChange(reason: string): SqlError {
  return new SqlError(ER.UNSUPPORTED_DDL_OPERATION, `Unsupported modify column: ${reason}`);
}

/** Throws 1235, 3106, 3108, 8200 or 8216 if a table's column cannot become `next`. */
export function checkModification(table: TableInfo, old: ColumnInfo, next: ColumnInfo): void {
  const dependency = dependencyOn(table.columns, old.name);
  if (dependency !== undefined && old.lowerName !== next.lowerName) throw dependency;
  checkCollation(table, old, next);
  checkCharset(old.type, next.type);
  if (!holdsAllValues(old.type, next.type)) checkConversion(table, old, next);
  checkAutoId(old, next);
  checkGeneration(table, old, next);
  if (dependency !== undefined) throw unsupportedOnGenerated(`[ddl:3108]${dependency.message}`);
}

function isIndexed({ handle, indexes }: TableInfo, { offset }: ColumnInfo): boolean {
  return handle.includes(offset) || indexes.some(({ columns }) => columns.includes(offset));
}

function checkCollation(table: TableInfo, old: ColumnInfo, next: ColumnInfo): void {
  const [before, after] = [collationOfType(old.type), collationOfType(next.type)];
  const [, was] = before?.split(/^utf8(?:mb4)?_/) ?? [];
  const [, is] = after?.split(/^utf8(?:mb4)?_/) ?? [];
  if (was === undefined || is === undefined || was === is || !isIndexed(table, old)) return;
  throw new SqlError(
    ER.UNSUPPORTED_DDL_OPERATION,
    `Unsupported modifying collation from ${before} to ${after}`,
  );
}

/** Text becomes bytes, or the reverse, only in a change that rewrites the rows anyway. */
function checkCharset(from: SqlType, to: SqlType): void {
  const isVarying = ({ name }: SqlType) => /^VAR|(?:TEXT|BLOB)$/.test(name);
  if (from.bytes === to.bytes || !isVarying(from) || !isVarying(to)) return;
  if (to.length < from.length) return;
  const [was, is] = [from, to].map((type) => charsetName(collationOfType(type) ?? 'binary'));
  throw new SqlError(
    ER.UNSUPPORTED_DDL_OPERATION,
    `Unsupported modify charset from ${was} to ${is}`,
  );
}

function checkConversion(table: TableInfo, old: ColumnInfo, next: ColumnInfo): void {
  const [from, to] = [old.type, next.type];
  if (!isConvertible(from, to)) {
    const [was, is] = [from, to].map((type) => typeText(type).replace(' unsigned', ''));
    throw unsupportedChange(
      `change from original type ${was} to ${is} is currently unsupported yet`,
    );
  }
  if (primaryKey(table).includes(old.offset)) {
    throw unsupportedChange('this column has primary key flag');
  }
  if (old.generated !== undefined || next.generated !== undefined) {
    const [was, is] = [old, next].map(({ generated }) => generated !== undefined);
    throw unsupportedChange(`newCol IsGenerated ${is}, oldCol IsGenerated ${was}`);
  }
  if (dependencyOn(table.columns, old.name) !== undefined) {
    throw unsupportedChange(`oldCol is a dependent column '${old.name}' for generated column`);
  }
}

function isConvertible(from: SqlType, to: SqlType): boolean {
  const isFraction = from.kind === 'decimal' || from.kind === 'real';
  const isTime = isTemporal(from) || from.name === 'YEAR';
  const isCoded = from.members !== undefined || from.name === 'BIT';
  if (to.name === 'BIT') return !isTime && (from.kind !== 'string' || from.members !== undefined);
  if (to.members !== undefined) return !(isTime || isFraction || from.json || from.name === 'BIT');
  if (isDated(to)) return !isCoded && !isFraction;
  return to.kind !== 'time' || !isCoded;
}

function checkAutoId(old: ColumnInfo, next: ColumnInfo): void {
  const [was, is] = [old.autoRandom, next.autoRandom];
  if (was !== undefined && is === undefined) {
    throw invalidAutoRandom('adding/dropping/modifying auto_random is not supported');
  }
  if (was?.shardBits !== is?.shardBits || was?.rangeBits !== is?.rangeBits) {
    throw notSimulated('adding AUTO_RANDOM to a column or changing its bits');
  }
  if (old.autoIncrement === next.autoIncrement) return;
  throw unsupportedChange(
    next.autoIncrement
      ? "can't set auto_increment"
      : "can't remove auto_increment without @@tidb_allow_remove_auto_inc enabled",
  );
}

function checkGeneration(table: TableInfo, old: ColumnInfo, { generated }: ColumnInfo): void {
  if ((old.generated?.stored ?? true) !== (generated?.stored ?? true)) {
    throw unsupportedOnGenerated('Changing the STORED status');
  }
  if (generated === undefined || generated.text === old.generated?.text) return;
  if (generated.stored) throw unsupportedOnGenerated('modifying a stored column');
  if (isIndexed(table, old)) throw unsupportedOnGenerated('modifying an indexed column');
}

/** Whether every value of one type is, as it is stored, a value of the other. */
function holdsAllValues(from: SqlType, to: SqlType): boolean {
  const alike =
    from.kind === to.kind &&
    from.unsigned === to.unsigned &&
    from.scale === to.scale &&
    from.bytes === to.bytes &&
    from.json === to.json &&
    from.utc === to.utc &&
    storageKind(from) === storageKind(to);
  if (!alike) return false;
  if (to.kind === 'int') {
    const isPlain = !/YEAR|BIT/.test(from.name + to.name) || from.name === to.name;
    return isPlain && integerRange(to)[1] >= integerRange(from)[1];
  }
  if (to.members !== undefined) {
    const keepsOrder = from.members?.every((member, i) => to.members?.[i] === member);
    return keepsOrder === true && from.members?.includes('') === to.members.includes('');
  }
  // BINARY is padded, and other floating-point types round differently.
  if (to.name === 'BINARY') return from.name === 'BINARY' && to.length === from.length;
  const sameDigits = to.name === from.name || (from.name === 'FLOAT' && to.scale < 0);
  return to.length >= from.length && (to.kind !== 'real' || sameDigits);
}

/**
 * Converts the stored values of a column to those of its new definition. In strict mode a value
 * that does not fit throws 1265, 1292, 1690, …; otherwise it gives a warning.
 */
export function converterOf(
  old: ColumnInfo,
  next: ColumnInfo,
  session: StatementSession,
): (stored: Stored) => Stored {
  const [from, to] = [old.type, next.type];
  const isKept = holdsAllValues(from, to);
  const ctx = session.newContext();
  applySqlMode(ctx, false);
  return (stored) => {
    if (stored === null && !next.nullable) {
      if (to.utc === true && from.utc !== true) return nowFor(to, ctx);
      throw new SqlError(
        ER.WARN_DATA_TRUNCATED,
        `Data truncated for column '${next.name}' at row 1`,
      );
    }
    if (isKept) return typeof stored === 'string' && to.name === 'CHAR' ? trimEnd(stored) : stored;
    const value = toSessionZone(fromStored(stored, from), from, session.settings.zone);
    if (value === null) return null;
    const issues: ConversionIssue[] = [];
    const converted = convert(value, localType(from), to, ctx, issues);
    for (const issue of issues) {
      const { code, message } = reworded(issue, old.name, toText(value, from), to);
      if (ctx.strict && issue.harmless !== true) throw new SqlError(code, message);
      ctx.warn(code, message);
    }
    return toStored(converted, to);
  };
}

function reworded(issue: ConversionIssue, column: string, value: string, { name }: SqlType) {
  if (issue.kind === 'too-long' || issue.kind === 'cut') {
    return {
      code: ER.WARN_DATA_TRUNCATED,
      message: `Data truncated for column '${column}', value is '${value}'`,
    };
  }
  if (issue.kind !== 'out-of-range' || name !== 'YEAR') return issue;
  const message = `Out of range value for column '${column}', the value is '${value}'`;
  return { code: ER.WARN_DATA_OUT_OF_RANGE, message };
}
