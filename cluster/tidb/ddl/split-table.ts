import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { encodeTuple, type KeySpace, type Stored } from '../../shared/key.ts';
import type { QueryResult } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import { storedDatum } from '../executor/expression/stored-datum.ts';
import { okResult } from '../ok-result.ts';
import {
  type ColumnInfo,
  columnsAt,
  existingIndex,
  hasIntHandle,
  type TableInfo,
} from '../schema/catalog.ts';
import { keyValue, type Row } from '../schema/catalog-keys.ts';
import type { BoundStatement, StatementSession } from '../session/statement-session.ts';
import type { Expression, SplitTable } from '../sql/index.ts';

/** Minimum number of integer handles per region for BETWEEN. */
const MIN_STEP = 1000n;
/** `split-region-max-num`. */
const MAX_REGIONS = 1000;

/** The key space that SPLIT TABLE splits: the records, or one index. */
interface SplitSpace {
  readonly table: TableInfo;
  readonly space: KeySpace;
  /** The leading key columns, for which values may be given. */
  readonly columns: readonly ColumnInfo[];
  readonly index: string | undefined;
}

/**
 * SPLIT TABLE t [INDEX i] BETWEEN (…) AND (…) REGIONS n | BY (…), …. Throws 8212 for a range that
 * cannot be split, and 1176 for an unknown index. Source: TiDB `executor/split.go`.
 */
export function* splitTable(
  session: StatementSession,
  statement: SplitTable,
  bound: BoundStatement,
): Wait<QueryResult> {
  const { split } = statement;
  const target = splitSpace(session, statement);
  const keyOf = (values: readonly Expression[]) => keyValues(session, values, target, bound);
  const keys: string[] = [];
  if (split.by === 'points') {
    for (const point of split.points) keys.push(encodeTuple(target.space, yield* keyOf(point)));
  } else {
    checkCount(target, 'lower', split.low.length);
    checkCount(target, 'upper', split.high.length);
    keys.push(...between(target, yield* keyOf(split.low), yield* keyOf(split.high), split.regions));
  }
  const made = yield* session.node.parts.storage.splitRegions(keys);
  const columns = ['TOTAL_SPLIT_REGION', 'SCATTER_FINISH_RATIO'];
  return { ...okResult(), columns, rows: [[made, { kind: 'real', value: 1 }]] };
}

function splitSpace(session: StatementSession, { table: name, index }: SplitTable): SplitSpace {
  const { schema } = session;
  const table = schema.table(name.schema ?? session.database, name.name);
  if (index === undefined) {
    return { table, space: table.records, columns: columnsAt(table, table.handle), index };
  }
  const found = existingIndex(table, index);
  return { table, space: found.space, columns: columnsAt(table, found.columns), index };
}

/** Throws 1105 if a BETWEEN bound has the wrong number of values. */
function checkCount({ index, columns }: SplitSpace, end: 'lower' | 'upper', length: number): void {
  const text = `region ${end} value count should`;
  if (index !== undefined && length === 0) {
    throw new SqlError(ER.UNKNOWN_ERROR, `Split index \`${index}\` ${text} more than 0`);
  }
  if (index === undefined && length !== columns.length) {
    throw new SqlError(ER.UNKNOWN_ERROR, `Split table ${text} be ${columns.length}`);
  }
}

function* keyValues(
  session: StatementSession,
  values: readonly Expression[],
  { columns }: SplitSpace,
  bound: BoundStatement,
): Wait<Stored[]> {
  if (values.length > columns.length) throw splitError('value count does not match column count');
  const stored: Stored[] = [];
  for (const [i, value] of values.entries()) {
    const { name, type } = columns[i] as ColumnInfo;
    const datum = yield* session.evaluate(value, bound);
    const kept = storedDatum(datum, type);
    if (kept === undefined)
      throw new SqlError(
        ER.TRUNCATED_WRONG_VALUE_FOR_FIELD,
        `Incorrect value for column '${name}'`,
      );
    stored.push(keyValue(kept, type));
  }
  return stored;
}

function splitError(reason: string): SqlError {
  return new SqlError(ER.INVALID_SPLIT_REGION_RANGES, `Failed to split region ranges: ${reason}`);
}

/** The split keys for `regions` regions of equal width. */
function between(target: SplitSpace, low: Row, high: Row, regions: number): string[] {
  const { space, index, table } = target;
  const kind = index === undefined ? 'table' : 'index';
  if (regions < 1)
    throw new SqlError(ER.UNKNOWN_ERROR, `Split ${kind} region num should more than 0`);
  if (regions > MAX_REGIONS) {
    throw new SqlError(
      ER.UNKNOWN_ERROR,
      `Split ${kind} region num exceeded the limit ${MAX_REGIONS}`,
    );
  }
  const from = encodeTuple(space, low);
  const to = encodeTuple(space, high);
  const subject = index === undefined ? `table \`${table.name}\`` : `index \`${index}\``;
  const whole = [low[0], high[0]].every((value) => value !== null && typeof value !== 'string');
  const handle = index === undefined && hasIntHandle(table);
  if (from >= to) {
    const [lower, upper] = [low, high].map((values) => (handle ? values[0] : `(${values.join()})`));
    const place = handle ? '' : `Split ${subject} region `;
    throw splitError(`${place}lower value ${lower} should less than the upper value ${upper}`);
  }
  return handle && whole ? evenHandles(target, low, high, regions) : evenKeys(from, to, regions);
}

function evenHandles({ space }: SplitSpace, low: Row, high: Row, regions: number): string[] {
  const from = BigInt(low[0] as number);
  const step = (BigInt(high[0] as number) - from) / BigInt(regions);
  if (step < MIN_STEP) {
    throw splitError(
      `the region size is too small, expected at least ${MIN_STEP}, but got ${step}`,
    );
  }
  const points = Array.from({ length: regions - 1 }, (_, i) => from + BigInt(i + 1) * step);
  return points.map((place) => encodeTuple(space, [BigInt.asIntN(64, place)]));
}

/** Number of key code units that are interpolated. */
const UNITS = 3;

/** Interpolates split keys from the code units after the common prefix. */
function evenKeys(from: string, to: string, regions: number): string[] {
  let common = 0;
  while (common < from.length && from[common] === to[common]) common++;
  const start = numberAt(from, common);
  const step = (numberAt(to, common) - start) / regions;
  if (step < 1) throw splitError(`the region size is too small, step ${step}`);
  return Array.from({ length: regions - 1 }, (_, i) => {
    const place = Math.floor(start + (i + 1) * step);
    return from.slice(0, common) + unitsOf(place);
  });
}

function numberAt(key: string, at: number): number {
  let number = 0;
  for (let i = 0; i < UNITS; i++) number = number * 0x10000 + (key.charCodeAt(at + i) || 0);
  return number;
}

/** Avoids NUL, which would terminate a string in the key. */
function unitsOf(number: number): string {
  const units = [number / 2 ** 32, number / 2 ** 16, number].map(
    (part) => Math.floor(part) % 65536 || 1,
  );
  return String.fromCharCode(...units);
}
