/**
 * AUTO_RANDOM: an id is a counter value, with shard bits above it that each transaction chooses at
 * random. Source: TiDB `meta/autoid/autoid.go`, `ddl/create_table.go`.
 */

import { ER } from '../../../base/error-codes.ts';
import { toInt } from '../../shared/datum.ts';
import { SqlError } from '../../shared/errors.ts';
import { Rng } from '../../sim/index.ts';
import type { AutoRandom, ColumnDefinition } from '../sql/ast/ast.ts';
import type { Id } from './auto-ids.ts';
import type { ColumnInfo, TableInfo } from './catalog.ts';

const MAX_SHARD_BITS = 15;
const MIN_RANGE_BITS = 32;
const MAX_RANGE_BITS = 64;
const MIN_COUNTER_BITS = 27;

export function invalidAutoRandom(reason: string): SqlError {
  return new SqlError(ER.INVALID_AUTO_RANDOM, `Invalid auto random: ${reason}`);
}

/** Throws 8216 for a column that cannot be AUTO_RANDOM as it is defined. */
export function checkAutoRandom(column: ColumnDefinition): void {
  const reason = flawOf(column);
  if (reason !== undefined) throw invalidAutoRandom(reason);
}

function flawOf(column: ColumnDefinition): string | undefined {
  const { name, type, autoRandom, autoIncrement, defaultValue } = column;
  if (autoRandom === undefined) return undefined;
  const { shardBits, rangeBits } = autoRandom;
  if (type.name !== 'BIGINT') {
    const found = type.name.toLowerCase();
    return `auto_random option must be defined on \`bigint\` column, but not on \`${found}\` column`;
  }
  if (autoIncrement) return 'auto_random is incompatible with auto_increment';
  if (defaultValue !== undefined) return 'auto_random is incompatible with default';
  if (shardBits === 0) return 'the value of auto_random should be positive';
  if (shardBits > MAX_SHARD_BITS) {
    const limit = `max allowed auto_random shard bits is ${MAX_SHARD_BITS}`;
    return `${limit}, but got ${shardBits} on column \`${name}\``;
  }
  if (rangeBits < MIN_RANGE_BITS || rangeBits > MAX_RANGE_BITS) {
    const limits = `between ${MIN_RANGE_BITS} and ${MAX_RANGE_BITS}`;
    return `auto_random range bits must be ${limits}, but got ${rangeBits}`;
  }
  if (counterBits(column) >= MIN_COUNTER_BITS) return undefined;
  const advice = 'please decrease the shard bits or increase the range bits';
  return `auto_random ID space is too small, ${advice}`;
}

/** Throws 8216 unless a table's AUTO_RANDOM column leads its clustered primary key. */
export function checkAutoRandomKey({ columns, clustered, handle }: TableInfo): void {
  for (const { autoRandom, offset, name } of columns) {
    if (autoRandom === undefined || (clustered && handle[0] === offset)) continue;
    throw invalidAutoRandom(
      clustered
        ? `column '${name}' must be the first column in primary key`
        : 'auto_random is only supported on the tables with clustered primary key',
    );
  }
}

export function autoRandomOf({ columns, autoColumn }: TableInfo): AutoRandom | undefined {
  return columns[autoColumn ?? -1]?.autoRandom;
}

/** The table option that sets the next value of a table's counter. */
export function counterOption(table: TableInfo): string {
  return autoRandomOf(table) === undefined ? 'AUTO_INCREMENT' : 'AUTO_RANDOM_BASE';
}

type RandomColumn = Pick<ColumnInfo, 'autoRandom'> & { readonly type: { unsigned: boolean } };

function counterBits({ autoRandom, type }: RandomColumn): number {
  const { rangeBits = MAX_RANGE_BITS, shardBits = 0 } = autoRandom ?? {};
  return rangeBits - shardBits - (type.unsigned ? 0 : 1);
}

/** The number of ids that an AUTO_RANDOM column can generate. */
export function capacityOf(column: ColumnInfo): bigint {
  return (1n << BigInt(counterBits(column))) - 1n;
}

/** The counter value within an id. That of an AUTO_INCREMENT column is the id itself. */
export function counterOf(column: ColumnInfo, id: Id): Id {
  return column.autoRandom === undefined || id < 0 ? id : toInt(BigInt(id) & capacityOf(column));
}

/** The id that the transaction of `startTs` makes of a counter value. Throws 1467. */
export function shardedId(column: ColumnInfo, counter: Id, startTs: number): Id {
  if (column.autoRandom === undefined) return counter;
  if (counter > capacityOf(column)) {
    throw new SqlError(
      ER.AUTOINC_READ_FAILED,
      'Failed to read auto-random value from storage engine',
    );
  }
  const shard =
    new Rng('auto-random', String(startTs)).nextU32() % (1 << column.autoRandom.shardBits);
  return toInt((BigInt(shard) << BigInt(counterBits(column))) | BigInt(counter));
}
