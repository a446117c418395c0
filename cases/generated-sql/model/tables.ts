/** Tables of the reference model: their definitions, and their rows as plain arrays. */

import { ER } from '../../../base/error-codes.ts';
import { type Kind, literalOf, type ModelRow, type ModelValue, rounded } from './values.ts';

/** Starts every table name. Each round replaces it, so that rounds do not share tables. */
export const NAME_PREFIX = 'wavetank_';

export interface ModelColumnType {
  readonly sql: string;
  readonly kind: Kind;
  /** The limits and the precision of a number. */
  readonly range?: { readonly least: bigint; readonly most: bigint; readonly step: bigint };
  /** Maximum characters of a string. */
  readonly length?: number;
  /** A value of the right form that the type rejects, and the error code. */
  readonly invalid?: readonly [value: string, code: number];
}

export interface ModelColumn {
  readonly name: string;
  readonly type: ModelColumnType;
  readonly nullable: boolean;
  readonly defaultValue: ModelValue;
}

export interface Index {
  readonly name: string;
  /** Positions in the table. */
  readonly columns: readonly number[];
  readonly kind: 'KEY' | 'UNIQUE KEY' | 'CLUSTERED' | 'NONCLUSTERED';
}

/** The first column is `id`, which some key makes unique. */
export interface Table {
  readonly name: string;
  readonly columns: readonly ModelColumn[];
  readonly indexes: readonly Index[];
  /** It also has a unique AUTO_INCREMENT column, whose values the model does not know. */
  readonly hasSerial: boolean;
  /** Number of its partitions by a hash of `id`. */
  readonly partitions?: number | undefined;
  /** It also has an indexed virtual column: the negation of the column at this position. */
  readonly negatedColumn?: number | undefined;
}

/** The name of that column, and of its index. */
export const VIRTUAL = 'negated';

export interface Contents {
  readonly table: Table;
  readonly rows: readonly ModelRow[];
}

/** Immutable, so that a savepoint or a rollback is an assignment. */
export type ModelDatabase = ReadonlyMap<string, Contents>;

/** The model cannot predict a statement: SQL leaves its result open, or it is too expensive. */
export class Undecidable extends Error {}

export function contentsOf(database: ModelDatabase, name: string): Contents {
  const contents = database.get(name);
  if (contents === undefined) throw new Undecidable(`there is no table ${name}`);
  return contents;
}

export const ERROR = {
  duplicate: ER.DUP_ENTRY,
  null: ER.BAD_NULL_ERROR,
  range: ER.WARN_DATA_OUT_OF_RANGE,
  tooLong: ER.DATA_TOO_LONG,
} as const;

/** A value as a column stores it. With an error, `value` is the one that IGNORE stores instead. */
export interface CoercedValue {
  readonly value: ModelValue | undefined;
  readonly error?: number;
}

export function stored({ type, nullable }: ModelColumn, value: ModelValue): CoercedValue {
  const { range, length, invalid } = type;
  if (value === null) {
    if (nullable) return { value };
    return { value: range ? 0n : length === undefined ? undefined : '', error: ERROR.null };
  }
  if (typeof value === 'bigint') {
    if (range === undefined) return { value };
    const near = rounded(value, range.step);
    if (near < range.least) return { value: range.least, error: ERROR.range };
    return near > range.most ? { value: range.most, error: ERROR.range } : { value: near };
  }
  if (value === invalid?.[0]) return { value: undefined, error: invalid[1] };
  if (length === undefined) return { value };
  const cut = value.slice(0, length);
  const kept = type.sql.startsWith('CHAR') ? cut.trimEnd() : cut;
  if (value.length <= length) return { value: kept };
  if (value.trimEnd().length <= length) throw new Undecidable('only spaces are truncated');
  return { value: kept, error: ERROR.tooLong };
}

export function createTableSql(table: Table): string {
  const columns = table.columns.map(({ name, type, nullable, defaultValue }) => {
    const preset = defaultValue === null ? '' : ` DEFAULT ${literalOf(type.kind, defaultValue)}`;
    return `${name} ${type.sql} ${nullable ? 'NULL' : 'NOT NULL'}${preset}`;
  });
  const serial = table.hasSerial ? ['auto_id BIGINT NOT NULL AUTO_INCREMENT UNIQUE'] : [];
  const indexes = table.indexes.map((index) => indexSql(table, index));
  const negated = table.columns[table.negatedColumn ?? -1];
  const virtual = negated ? [`${VIRTUAL} BIGINT AS (-${negated.name})`, `KEY (${VIRTUAL})`] : [];
  const parts = [...columns, ...serial, ...virtual, ...indexes].join(', ');
  const layout = table.partitions ? ` PARTITION BY HASH (id) PARTITIONS ${table.partitions}` : '';
  return `CREATE TABLE ${table.name} (${parts})${layout}`;
}

/** MySQL and MariaDB read TiDB's clause as a comment. */
export function indexSql(table: Table, { name, columns, kind }: Index): string {
  const names = columns.map((at) => table.columns[at]?.name).join(', ');
  const scope = table.partitions && kind !== 'KEY' && !columns.includes(0) ? ' GLOBAL' : '';
  if (kind === 'KEY' || kind === 'UNIQUE KEY') return `${kind} ${name} (${names})${scope}`;
  return `PRIMARY KEY (${names}) /*T![clustered_index] ${kind} */`;
}
