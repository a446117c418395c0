import { notSimulated } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import { existing } from '../ddl/table-context.ts';
import type { Value } from '../executor/expression/value.ts';
import { PRIVILEGES } from '../information-schema/columns.ts';
import { columnsOfTable, keysOf, shownType } from '../information-schema/described-table.ts';
import { systemTable, systemTableNames } from '../information-schema/index.ts';
import { databaseOf, type TableInfo } from '../schema/catalog.ts';
import { collationOfType } from '../schema/resolve-collation.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Show } from '../sql/index.ts';
import { createDatabaseText, createTableText } from './create-text.ts';
import { type Listing, listing, selected } from './listing.ts';

export function databases({ node }: StatementSession, { like }: Show): Listing {
  const { schema } = node.parts.shared;
  const names = schema.databaseNames().map((name) => [name]);
  return listing([columnHeader('Database', like, node.parts.profile)], names);
}

/** SHOW [FULL] TABLES. Throws 1046, 1049. */
export function tables(session: StatementSession, show: Show): Listing {
  const { node } = session;
  const database = databaseOf(session, { schema: show.database, name: '' });
  const head = columnHeader(`Tables_in_${database}`, show.like, node.parts.profile);
  const own = node.parts.shared.schema.tablesOf(database);
  const rows: Value[][] = own.map(({ name }) => [name, 'BASE TABLE']);
  for (const { name } of session.schema.views.of(database)) rows.push([name, 'VIEW']);
  for (const name of systemTableNames(node, database)) rows.push([name, 'SYSTEM VIEW']);
  const names = rows.map((row) => row.slice(0, 1));
  return show.full ? listing([head, 'Table_type'], rows) : listing([head], names);
}

function columnHeader(name: string, like: string | undefined, { shown }: Profile): string {
  return like === undefined || !shown.patternInHead ? name : `${name} (${like})`;
}

/** SHOW TABLE STATUS. Throws 1046, 1049. */
export function tableStatus(session: StatementSession, show: Show): Listing {
  const database = session.schema.nameOf(databaseOf(session, { schema: show.database, name: '' }));
  const list = `TABLE_NAME AS Name, Engine, Version, Row_format, TABLE_ROWS AS Rows, Avg_row_length,
    Data_length, Max_data_length, Index_length, Data_free, Auto_increment, Create_time, Update_time,
    Check_time, TABLE_COLLATION AS Collation, Checksum, Create_options, TABLE_COMMENT AS Comment`;
  const lower = database.toLowerCase();
  return selected(session, 'TABLES', list, ([, schema]) => String(schema).toLowerCase() === lower);
}

/** SHOW [FULL] COLUMNS, DESC. Throws 1146. */
export function columns(session: StatementSession, show: Show): Listing {
  const { name: version } = session.profile;
  const { schema = session.database, name: table = '' } = show.table ?? {};
  const described =
    systemTable(session.node, schema, table)?.columns ??
    columnsOfTable(tableOf(session, show), session.settings.zone);
  const rows = described.map(({ name, type, nullable, key, defaultValue, extra, comment }) => {
    const [shown, collation] = [shownType(type, version), show.full ? [collationOfType(type)] : []];
    const rest = show.full ? [PRIVILEGES, comment] : [];
    return [name, shown, ...collation, nullable ? 'YES' : 'NO', key, defaultValue, extra, ...rest];
  });
  const [collation, rest] = show.full ? [['Collation'], ['Privileges', 'Comment']] : [[], []];
  return listing(['Field', 'Type', ...collation, 'Null', 'Key', 'Default', 'Extra', ...rest], rows);
}

/** SHOW INDEX. Throws 1146. */
export function indexes(session: StatementSession, show: Show): Listing {
  const { shared, profile } = session.node.parts;
  const table = tableOf(session, show);
  const newest = profile.shown.newColumns;
  const rows = keysOf(table).flatMap((key) =>
    key.columns.map(({ name, offset, nullable }, at) => [
      table.name,
      key.unique ? 0 : 1,
      key.name,
      at + 1,
      name,
      'A',
      shared.statistics.get(table.id)?.distinct[offset] ?? 0,
      key.prefixes[at] ?? null,
      null,
      nullable ? 'YES' : '',
      key.type ?? 'BTREE',
      '',
      key.comment,
      'YES',
      null,
      key.clustered ? 'YES' : 'NO',
      ...(newest ? ['NO'] : []),
    ]),
  );
  return listing(
    [
      'Table',
      '#Non_unique',
      'Key_name',
      '#Seq_in_index',
      'Column_name',
      'Collation',
      '#Cardinality',
      '#Sub_part',
      'Packed',
      'Null',
      'Index_type',
      'Comment',
      'Index_comment',
      'Visible',
      'Expression',
      'Clustered',
      ...(newest ? ['Global'] : []),
    ],
    rows,
  );
}

/** SHOW CREATE TABLE. Throws 1146. */
export function createTable(session: StatementSession, show: Show): Listing {
  const table = tableOf(session, show);
  return listing(['Table', 'Create Table'], [[table.name, createTableText(table, session)]]);
}

/** SHOW CREATE DATABASE. Throws 1049. */
export function createDatabase({ schema, profile }: StatementSession, show: Show): Listing {
  const { subject, database = '' } = show;
  const name = schema.nameOf(database);
  const ifMissing = subject === 'create-missing-database';
  const text = createDatabaseText(name, schema.collationOf(name), ifMissing, profile.database);
  return listing(['Database', 'Create Database'], [[name, text]]);
}

function tableOf(session: StatementSession, { subject, table, database }: Show): TableInfo {
  const name = { schema: table?.schema ?? database, name: table?.name ?? '' };
  if (systemTable(session.node, name.schema ?? session.database, name.name) !== undefined) {
    throw notSimulated(`SHOW ${subject.replace('-', ' ').toUpperCase()} of a system table`);
  }
  return existing(session, name);
}
