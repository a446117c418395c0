/** Generates tables and their values. */

import type { Choices } from '../../shared/choices.ts';
import {
  type Index,
  type ModelColumn,
  type ModelColumnType,
  NAME_PREFIX,
  stored,
  type Table,
} from '../model/tables.ts';
import { CENT, COLLATED, type Kind, type ModelValue, UNIT, whole } from '../model/values.ts';

function integer(sql: string, kind: Kind, bits: bigint): ModelColumnType {
  const least = kind === 'unsigned' ? 0n : -(2n ** (bits - 1n));
  const range = { least: whole(least), most: whole(least + 2n ** bits - 1n), step: UNIT };
  return { sql, kind, range };
}

function decimal(digits: bigint): ModelColumnType {
  const most = (10n ** digits - 1n) * CENT;
  return {
    sql: `DECIMAL(${digits},2)`,
    kind: 'decimal',
    range: { least: -most, most, step: CENT },
  };
}

export const INT = integer('INT', 'int', 32n);
export const UNSIGNED = integer('BIGINT UNSIGNED', 'unsigned', 64n);
export const ID: ModelColumn = { name: 'id', type: INT, nullable: false, defaultValue: null };

const TYPES: readonly ModelColumnType[] = [
  INT,
  INT,
  integer('TINYINT', 'int', 8n),
  integer('SMALLINT', 'int', 16n),
  integer('BIGINT', 'bigint', 64n),
  UNSIGNED,
  decimal(6n),
  decimal(24n),
  { sql: 'DOUBLE', kind: 'double' },
  { sql: 'VARCHAR(6) COLLATE utf8mb4_bin', kind: 'text', length: 6 },
  { sql: 'CHAR(6) COLLATE utf8mb4_bin', kind: 'text', length: 6 },
  { sql: 'VARCHAR(40) COLLATE utf8mb4_general_ci', kind: 'general', length: 40 },
  { sql: 'VARCHAR(6) COLLATE utf8mb4_general_ci', kind: 'general', length: 6 },
  { sql: 'VARCHAR(8) COLLATE utf8mb4_unicode_ci', kind: 'unicode', length: 8 },
  { sql: 'VARBINARY(8)', kind: 'bytes', length: 8 },
  // In alphabetical order, so that sorting by position and by name agree.
  { sql: "ENUM('a','b','c','d') COLLATE utf8mb4_bin", kind: 'enum', invalid: ['z', 1265] },
  { sql: 'DATE', kind: 'date', invalid: ['2023-02-30', 1292] },
  { sql: 'DATETIME', kind: 'datetime', invalid: ['2024-13-01 00:00:00', 1292] },
  { sql: 'TIMESTAMP', kind: 'datetime', invalid: ['2024-01-01 25:00:00', 1292] },
  { sql: 'TIME', kind: 'time' },
];

const ASCII_WORDS = ['', 'a', 'A', 'a ', 'b', 'B', 'ab', 'aB', 'a b', 'e', '1', '10', ' 2'];
/** Strings on which the collations differ. */
const WORDS = [...ASCII_WORDS, 'é', 'É'];
const DAYS = ['1999-12-31', '2000-01-01', '2023-02-28', '2024-02-29', '2024-03-01', '2024-12-30'];
const CLOCKS = ['00:00:00', '00:00:01', '09:30:00', '12:00:00', '23:59:59'];
/** Around the limits of 64 bits, and of the integers that a DOUBLE holds. */
const WIDE = [2n ** 53n, 2n ** 53n + 1n, 2n ** 63n - 2n, 2n ** 63n - 1n];

/** Number of distinct values in a small table: few, so that they often collide. */
export const NARROW = 12;

/** A value other than NULL. `spread` is roughly the number of distinct values. */
export function randomValue(choices: Choices, kind: Kind, spread: number): ModelValue {
  const small = choices.between(-3, spread - 4);
  switch (kind) {
    case 'bigint':
      return whole(choices.oneIn(3) ? choices.pick(WIDE) * choices.pick([1n, -1n]) : small);
    case 'unsigned':
      return whole(choices.oneIn(3) ? choices.pick(WIDE) * choices.pick([1n, 2n]) : small + 3);
    case 'decimal':
      return BigInt(small * choices.pick([1, 50, 100])) * CENT;
    // Sums of quarters are exact in any order.
    case 'double':
      return whole(small) / 4n;
    case 'enum':
      return choices.pick(['a', 'b', 'c', 'd']);
    case 'date':
      return choices.pick(DAYS);
    case 'datetime':
      return `${choices.pick(DAYS)} ${choices.pick(CLOCKS)}`;
    case 'time':
      return choices.pick(CLOCKS);
    case 'int':
    case 'other':
      return whole(small);
    default: {
      const word = choices.pick(kind === 'bytes' ? ASCII_WORDS : WORDS);
      return spread > NARROW ? `${(small + 3) % 1000}${word}` : word;
    }
  }
}

/** A value that the column accepts: sometimes NULL, or a limit of its type. */
export function validValue(choices: Choices, column: ModelColumn, spread: number): ModelValue {
  const { kind, range } = column.type;
  if (column.nullable && choices.oneIn(6)) return null;
  if (range && column.name !== 'id' && choices.oneIn(25)) {
    return choices.pick([range.least, range.most]);
  }
  return stored(column, randomValue(choices, kind, spread)).value ?? null;
}

/** A value that the column rejects, if its type has one. */
export function invalidValue(choices: Choices, { type, nullable }: ModelColumn): ModelValue {
  if (!nullable && choices.oneIn(2)) return null;
  if (type.range) return choices.pick([type.range.least - UNIT, type.range.most + UNIT]);
  return type.length === undefined ? (type.invalid?.[0] ?? null) : 'x'.repeat(type.length + 1);
}

/** Probes read this table, by a nullable column that has an index. The first table may be large. */
export const PROBED_TABLE = 1;
export const PROBED_COLUMN = 1;
export const PROBED_INDEX = 'probed';

/** Two or three tables. They draw on a few types, so that they have columns to join on. */
export function randomTables(choices: Choices, hasCollations: boolean): Table[] {
  const types = [INT, ...choices.some(typesWith(hasCollations), 3, 6)];
  return choices.list(2, 3, (n) => {
    const others = choices.list(2, 5, (at) => randomColumn(choices, at + 1, choices.pick(types)));
    const isProbed = (at: number): boolean => n === PROBED_TABLE && at === PROBED_COLUMN;
    const columns = [ID, ...others].map((each, at) =>
      isProbed(at) ? { ...each, nullable: true } : each,
    );
    const secondary = choices.list(0, 3, (at) => randomIndex(choices, columns, `k${at + 1}`));
    const indexes = [...identity(choices, columns), ...secondary];
    if (n === PROBED_TABLE)
      indexes.push({ name: PROBED_INDEX, kind: 'KEY', columns: [PROBED_COLUMN] });
    return { name: `${NAME_PREFIX}t${n}`, columns, indexes, hasSerial: choices.oneIn(6) };
  });
}

export function typesWith(hasCollations: boolean): ModelColumnType[] {
  return TYPES.filter(({ kind }) => hasCollations || !(COLLATED.includes(kind) || kind === 'enum'));
}

export function randomColumn(
  choices: Choices,
  at: number,
  type: ModelColumnType,
  // MariaDB stores the current time for a NULL in a TIMESTAMP that is NOT NULL.
  nullable = !choices.oneIn(4) || type.sql === 'TIMESTAMP',
): ModelColumn {
  const column = { name: `c${at}`, type, nullable, defaultValue: null };
  if (column.nullable && !choices.oneIn(4)) return column;
  return { ...column, defaultValue: validValue(choices, column, NARROW) };
}

/** The primary key, if there is one, and a key that makes `id` unique. */
function identity(choices: Choices, columns: readonly ModelColumn[]): Index[] {
  const kind = choices.pick(['CLUSTERED', 'CLUSTERED', 'NONCLUSTERED']);
  const unique: Index = { name: 'k0', kind: 'UNIQUE KEY', columns: [0] };
  const first = columns.findIndex(({ nullable }, at) => at > 0 && !nullable);
  if (first > 0 && choices.oneIn(2)) {
    return [{ name: 'PRIMARY', kind, columns: [first, 0] }, unique];
  }
  return choices.oneIn(6) ? [unique] : [{ name: 'PRIMARY', kind, columns: [0] }];
}

export function randomIndex(
  choices: Choices,
  columns: readonly ModelColumn[],
  name: string,
): Index {
  const positions = choices.some([...columns.keys()].slice(1), 1, 2);
  return { name, columns: positions, kind: choices.oneIn(4) ? 'UNIQUE KEY' : 'KEY' };
}
