import { PROFILES, type ProfileName } from '../../shared/profiles.ts';
import { toSessionZone } from '../executor/expression/dates/zoned.ts';
import type { Value } from '../executor/expression/value.ts';
import { fromStored, valueText } from '../executor/expression/value.ts';
import {
  type ColumnInfo,
  columnNamed,
  columnsAt,
  primaryKey,
  type TableInfo,
  visibleColumns,
} from '../schema/catalog.ts';
import { type SqlType, typeText } from '../schema/catalog-type.ts';
import type { Zone } from '../settings/time-zone.ts';

export interface DescribedKey {
  readonly name: string;
  readonly unique: boolean;
  readonly clustered: boolean;
  readonly columns: readonly ColumnInfo[];
  /** Prefix length of each column, in characters; undefined if the whole column is indexed. */
  readonly prefixes: readonly (number | undefined)[];
  readonly comment: string;
  /** Absent for a B-tree. */
  readonly type?: 'FULLTEXT';
}

export function columnsOfTable(table: TableInfo, zone: Zone): DescribedColumn[] {
  return visibleColumns(table).map((column) => ({
    name: column.name,
    type: column.type,
    nullable: column.nullable,
    comment: column.comment,
    key: keyMark(table, column.offset),
    defaultValue: defaultText(column, zone),
    extra: extraOf(column),
    generation: column.generated?.text,
  }));
}

export function keysOf(table: TableInfo): DescribedKey[] {
  const keys: DescribedKey[] = table.indexes.map(
    ({ name, unique, primary, columns, prefixes, comment }) => ({
      name: primary ? 'PRIMARY' : name,
      unique,
      clustered: false,
      prefixes,
      comment,
      columns: columnsAt(table, columns),
    }),
  );
  for (const { name, columns: names } of table.fulltextKeys ?? []) {
    const columns = names.flatMap((each) => columnNamed(table, each) ?? []);
    keys.push({
      name,
      type: 'FULLTEXT',
      unique: false,
      clustered: false,
      prefixes: [],
      comment: '',
      columns,
    });
  }
  if (!table.clustered) return keys;
  const columns = columnsAt(table, table.handle);
  const unnamed = { name: 'PRIMARY', unique: true, clustered: true, prefixes: [], comment: '' };
  const primary = { ...unnamed, columns };
  const at = table.indexes.filter(({ id }) => id < table.primaryBefore).length;
  return keys.toSpliced(at, 0, primary);
}

/** A type as SHOW prints it. Integers have no display width from v8.5 on. */
export function shownType(type: SqlType, version: ProfileName): string {
  const text = typeText(type);
  const narrow = type.name === 'BIT' || (type.name === 'TINYINT' && type.length === 1);
  const bare = type.kind === 'int' && !PROFILES[version].shown.integerWidths && !narrow;
  return bare ? text.replace(/\(\d+\)/, '') : text;
}

/** CURRENT_TIMESTAMP with the fractional precision of a type. */
export function nowText({ scale }: SqlType): string {
  return scale === 0 ? 'CURRENT_TIMESTAMP' : `CURRENT_TIMESTAMP(${scale})`;
}

/** The default of a column as a string; a TIMESTAMP is converted to the session's time zone. */
export function defaultText({ defaultValue, type }: ColumnInfo, zone: Zone): string | null {
  if (defaultValue.kind === 'now') return nowText(type);
  if (defaultValue.kind === 'none') return null;
  if (defaultValue.text !== undefined) return defaultValue.text;
  const value = toSessionZone(fromStored(defaultValue.value, type), type, zone);
  if (value === null) return null;
  return type.name === 'BIT'
    ? `b'${(value as number | bigint).toString(2)}'`
    : valueText(value, type);
}

function extraOf({ autoIncrement, autoRandom, generated, onUpdateNow, type }: ColumnInfo): string {
  if (autoIncrement && autoRandom === undefined) return 'auto_increment';
  if (generated !== undefined) return `${generated.stored ? 'STORED' : 'VIRTUAL'} GENERATED`;
  return onUpdateNow ? `DEFAULT_GENERATED on update ${nowText(type)}` : '';
}

function keyMark(table: TableInfo, offset: number): DescribedColumn['key'] {
  if (primaryKey(table).includes(offset)) return 'PRI';
  const first = table.indexes.filter(({ columns }) => columns[0] === offset);
  if (first.some(({ unique, columns }) => unique && columns.length === 1)) return 'UNI';
  return first.length > 0 ? 'MUL' : '';
}

/** A column as SHOW COLUMNS and INFORMATION_SCHEMA.COLUMNS describe it. */
export interface DescribedColumn {
  readonly name: string;
  readonly type: SqlType;
  readonly nullable: boolean;
  readonly key: 'PRI' | 'UNI' | 'MUL' | '';
  /** The default value. */
  readonly defaultValue: string | null;
  readonly extra: string;
  /** The expression of a generated column. */
  readonly generation?: string | undefined;
  readonly comment: string;
}

/** A virtual table whose rows are generated when it is read. */
export interface SystemTable<Column = Pick<DescribedColumn, 'name' | 'type'>> {
  /** In upper case, as TiDB writes it. */
  readonly name: string;
  readonly columns: readonly Column[];
  /** Its current rows. */
  rows(): readonly (readonly Value[])[];
}
