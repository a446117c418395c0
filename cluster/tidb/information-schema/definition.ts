import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import type { TableInfo } from '../schema/catalog.ts';
import { Coercibility, type SqlType, typeOf } from '../schema/catalog-type.ts';
import type { DescribedColumn } from './described-table.ts';

/** An INFORMATION_SCHEMA table, whose rows are computed by the node that is queried. */
export interface SchemaTable {
  readonly name: string;
  readonly columns: readonly DescribedColumn[];
  /** Whether the table exists in a version; by default it exists in all. */
  readonly isIn?: (profile: Profile) => boolean;
  /** Columns by the version that added them. */
  readonly since?: Partial<Record<ProfileName, readonly string[]>>;
  rows(node: TidbNode): readonly (readonly Value[])[];
}

const COLUMN =
  /^(\S+) (\w+)(?:\(([^)]+)\))?( unsigned)?( (?:not )?null)?(?: default '([^']*)')?( primary key)?$/;

/** Database and table names take the collation of the string they are compared with. */
const OBJECT_NAME_COLUMN = /^(?:TABLE_SCHEMA|TABLE_NAME|SCHEMA_NAME)$/;

/**
 * Parses column definitions in CREATE TABLE syntax: `ID bigint(21) unsigned not null default '0'`.
 */
export function defined(text: string): DescribedColumn[] {
  return text.trim().split(/,\s+/).map(columnOf);
}

function columnOf(definition: string): DescribedColumn {
  const parts = COLUMN.exec(definition);
  if (parts === null) throw new Error(`invalid column definition: ${definition}`);
  const [, name = '', kind = '', length, unsigned, required, defaultValue = null, key] = parts;
  const members = [...(length ?? '').matchAll(/'([^']*)'/g)].map(([, member = '']) => member);
  const plain = typeOf({
    name: kind.toUpperCase(),
    unsigned: unsigned !== undefined,
    zerofill: false,
    length: length === undefined || members.length > 0 ? undefined : Number(length),
    scale: undefined,
    charset: undefined,
    collation: undefined,
    members,
  });
  const type: SqlType = OBJECT_NAME_COLUMN.test(name)
    ? { ...plain, coercibility: Coercibility.null }
    : plain;
  const nullable = required !== ' not null';
  return { name, type, nullable, key: key ? 'PRI' : '', defaultValue, extra: '', comment: '' };
}

/** The catalog of every database. */
export const CATALOG = 'def';

/** Converts a wall-clock time to a DATETIME, truncated to seconds. */
export function dateOf(wallUs: number | undefined): Value {
  if (wallUs === undefined) return null;
  return VIRTUAL_EPOCH_US + Math.floor(wallUs / 1_000_000) * 1_000_000;
}

/**
 * Builds a row from values by column name. As in TiDB, a value that was not measured is 0 or the
 * empty string.
 */
export function namedRow(
  columns: readonly DescribedColumn[],
  values: Readonly<Record<string, Value>>,
): Value[] {
  return columns.map(({ name, type }) => values[name] ?? (type.kind === 'string' ? '' : 0));
}

/** Builds `rows` for a system table that has one or more rows per user table. */
export function forTables(
  rowsOf: (table: TableInfo, node: TidbNode) => Value[][],
): SchemaTable['rows'] {
  return (node) => node.parts.shared.schema.allTables().flatMap((table) => rowsOf(table, node));
}
