import { charsetName, charsetOf } from '../../shared/charsets.ts';
import type { ProfileName } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { collationOfType } from '../schema/resolve-collation.ts';
import { zoneOf } from '../settings/time-zone.ts';
import { CATALOG, defined, forTables, type SchemaTable } from './definition.ts';
import type { DescribedColumn } from './described-table.ts';
import { columnsOfTable, shownType } from './described-table.ts';

/** Column privileges of the only user. */
export const PRIVILEGES = 'select,insert,update,references';

/** The columns of user tables. */
export const COLUMNS: SchemaTable = {
  name: 'COLUMNS',
  columns: defined(`
    TABLE_CATALOG varchar(512), TABLE_SCHEMA varchar(64), TABLE_NAME varchar(64),
    COLUMN_NAME varchar(64), ORDINAL_POSITION bigint(64), COLUMN_DEFAULT text,
    IS_NULLABLE varchar(3), DATA_TYPE varchar(64), CHARACTER_MAXIMUM_LENGTH bigint(21),
    CHARACTER_OCTET_LENGTH bigint(21), NUMERIC_PRECISION bigint(21), NUMERIC_SCALE bigint(21),
    DATETIME_PRECISION bigint(21), CHARACTER_SET_NAME varchar(32), COLLATION_NAME varchar(32),
    COLUMN_TYPE text, COLUMN_KEY varchar(3), EXTRA varchar(45), PRIVILEGES varchar(80),
    COLUMN_COMMENT varchar(1024), GENERATION_EXPRESSION text not null
  `),
  rows: forTables((table, node) =>
    columnRows(node, [table.database, table.name], columnsOfTable(table, zoneOf('UTC'))),
  ),
};

export function columnRows(
  { parts }: TidbNode,
  table: [database: string, name: string],
  columns: readonly DescribedColumn[],
): Value[][] {
  return columns.map((each, at) => [CATALOG, ...table, ...rowOf(each, at + 1, parts.profile.name)]);
}

function rowOf(column: DescribedColumn, position: number, version: ProfileName): Value[] {
  const { name, type, nullable, key, defaultValue, extra, comment } = column;
  const collation = collationOfType(type);
  return [
    name,
    position,
    defaultValue,
    nullable ? 'YES' : 'NO',
    type.name.toLowerCase(),
    ...sizesOf(type),
    collation === null ? null : charsetName(collation),
    collation,
    shownType(type, version),
    key,
    extra,
    PRIVILEGES,
    comment,
    column.generation ?? '',
  ];
}

/** Maximum length, octet length, numeric precision, numeric scale and DATETIME precision. */
function sizesOf(type: SqlType): Value[] {
  const { kind, length, scale } = type;
  if (kind === 'date' || type.json === true) return [null, null, null, null, null];
  if (kind === 'datetime' || kind === 'time') return [null, null, null, null, scale];
  if (kind !== 'string') return [null, null, length, kind === 'real' ? null : scale, null];
  const collation = collationOfType(type);
  const width = collation === null ? 1 : charsetOf(charsetName(collation)).width;
  return [length, length * width, null, null, null];
}
