import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import type { TableInfo } from '../schema/catalog.ts';
import { Coercibility, type SqlType, typeOf } from '../schema/catalog-type.ts';
import type { DescribedColumn } from '../sql/planner/system-table.ts';

/** A table of INFORMATION_SCHEMA, as one node answers for it. */
export interface SchemaTable {
  readonly name: string;
  readonly columns: readonly DescribedColumn[];
  /** Whether a version has it; all do unless this is given. */
  readonly isIn?: (profile: Profile) => boolean;
  /** Columns that came with a later version. */
  readonly since?: Partial<Record<ProfileName, readonly string[]>>;
  rows(node: TidbNode): readonly (readonly Value[])[];
}

const COLUMN =
  /^(\S+) (\w+)(?:\(([^)]+)\))?( unsigned)?( (?:not )?null)?(?: default '([^']*)')?( primary key)?$/;

/** Names of databases and tables: they compare as the texts do that they are held against. */
const OF_OBJECTS = /^(?:TABLE_SCHEMA|TABLE_NAME|SCHEMA_NAME)$/;

/** Columns as CREATE TABLE defines them, such as `ID bigint(21) unsigned not null default '0'`. */
export function defined(text: string): DescribedColumn[] {
  return text.trim().split(/,\s+/).map(columnOf);
}

function columnOf(definition: string): DescribedColumn {
  const parts = COLUMN.exec(definition);
  if (parts === null) throw new Error(`no definition of a column: ${definition}`);
  const [, name = '', kind = '', length, unsigned, required, standard = null, key] = parts;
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
  const type: SqlType = OF_OBJECTS.test(name)
    ? { ...plain, coercibility: Coercibility.null }
    : plain;
  const nullable = required !== ' not null';
  return { name, type, nullable, key: key ? 'PRI' : '', standard, extra: '', comment: '' };
}

/** The catalog that every database is in. */
export const CATALOG = 'def';

/** A moment of the wall clock as a DATETIME, which has seconds. */
export function dateOf(wallUs: number | undefined): Value {
  if (wallUs === undefined) return null;
  return VIRTUAL_EPOCH_US + Math.floor(wallUs / 1_000_000) * 1_000_000;
}

/**
 * A row of values by column. A value that is not given has not been measured: as in TiDB it is 0,
 * or an empty text.
 */
export function namedRow(
  columns: readonly DescribedColumn[],
  values: Readonly<Record<string, Value>>,
): Value[] {
  return columns.map(({ name, type }) => values[name] ?? (type.kind === 'string' ? '' : 0));
}

/** The rows of a table that has one, or several, for each table that people have made. */
export function forTables(
  rowsOf: (table: TableInfo, node: TidbNode) => Value[][],
): SchemaTable['rows'] {
  return (node) => node.parts.shared.schema.allTables().flatMap((table) => rowsOf(table, node));
}
