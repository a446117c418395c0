import { charsetName, charsetOf, defaultCollation } from '../../shared/charsets.ts';
import type { Database } from '../../shared/profiles.ts';
import { quoted } from '../../shared/quoted.ts';
import {
  type DescribedKey,
  defaultText,
  keysOf,
  nowText,
  shownType,
} from '../information-schema/described-table.ts';
import { type ColumnInfo, type TableInfo, visibleColumns } from '../schema/catalog.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { constraintText } from '../schema/foreign-keys.ts';
import { partitioningText } from '../schema/partitions.ts';
import { collationOfType } from '../schema/resolve-collation.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Zone } from '../settings/time-zone.ts';

/** The output of SHOW CREATE TABLE. Source: TiDB `show.go`. */
export function createTableText(table: TableInfo, session: StatementSession): string {
  const columns = visibleColumns(table).map((column) => columnText(column, table, session));
  // The version that marks foreign keys as invalid also qualifies the referenced table.
  const qualified = session.profile.sql.marksForeignKeys;
  const foreign = table.foreignKeys
    .map((key) => constraintText(table, key, { separator: ',', qualified }))
    .map((text) => (qualified ? `${text} /* FOREIGN KEY INVALID */` : text));
  const checks = (table.checks ?? []).map(
    ({ name, text, enforced }) =>
      `CONSTRAINT ${quoted(name)} CHECK (${text})${enforced ? '' : ' /*!80016 NOT ENFORCED */'}`,
  );
  const lines = [...columns, ...keysOf(table).map(keyText), ...foreign, ...checks].map(
    (line) => `  ${line}`,
  );
  const head = `CREATE TABLE ${quoted(table.name)} (\n`;
  const { collation } = table;
  const tail = `) ENGINE=InnoDB DEFAULT CHARSET=${charsetName(collation)} COLLATE=${collation}`;
  const next = nextIdText(table, session);
  const { idCache, comment } = table;
  const isDefault = idCache === 0 || session.profile.database === 'mysql';
  const cache = isDefault ? '' : ` /*T![auto_id_cache] AUTO_ID_CACHE=${idCache} */`;
  const options = `${tail}${next}${cache}${commentText(comment)}`;
  return `${head}${lines.join(',\n')}\n${options}${partitioningText(table.partitioning)}`;
}

function nextIdText(table: TableInfo, { schema }: StatementSession): string {
  const column = table.columns[table.autoColumn ?? -1];
  const next = BigInt(schema.ids.of(table.autoIdKey).last) + 1n;
  if (column === undefined || next <= 1n) return '';
  if (column.autoRandom === undefined) return ` AUTO_INCREMENT=${next}`;
  return ` /*T![auto_rand_base] AUTO_RANDOM_BASE=${next} */`;
}

export function createDatabaseText(
  name: string,
  collation: string,
  ifMissing: boolean,
  database: Database,
): string {
  const condition = ifMissing ? 'IF NOT EXISTS ' : '';
  const charset = charsetName(collation);
  const order = collation === defaultCollation(database, charset) ? '' : `COLLATE ${collation} `;
  const texts = `/*!40100 DEFAULT CHARACTER SET ${charset} ${order}*/`;
  return `CREATE DATABASE ${condition}${quoted(name)} ${texts}`;
}

function commentText(comment: string, between = '='): string {
  return comment === '' ? '' : ` COMMENT${between}'${escaped(comment)}'`;
}

/** Escapes a string for use in single quotes. */
function escaped(text: string): string {
  const plain = text.replaceAll("'", "''").replaceAll('\0', '\\0');
  return plain.replaceAll('\n', '\\n').replaceAll('\r', '\\r');
}

function columnText(column: ColumnInfo, table: TableInfo, session: StatementSession): string {
  const parts = [quoted(column.name), shownType(column.type, session.version)];
  parts.push(...collationClauses(column.type, table));
  const { generated, autoRandom } = column;
  if (generated !== undefined) {
    parts.push(`GENERATED ALWAYS AS (${generated.text})`, generated.stored ? 'STORED' : 'VIRTUAL');
  }
  if (!column.nullable) parts.push('NOT NULL');
  const value = defaultClause(column, session.settings.zone);
  if (column.nullable && column.type.name === 'TIMESTAMP' && value === 'NULL') parts.push('NULL');
  const isComputed = session.profile.database === 'mysql' && /TEXT|JSON/.test(column.type.name);
  const text = isComputed ? defaultText(column, session.settings.zone) : null;
  if (text !== null) parts.push(`DEFAULT ('${escaped(text.replaceAll('\\', '\\\\'))}')`);
  else if (value !== undefined) parts.push(`DEFAULT ${value}`);
  if (autoRandom !== undefined) {
    const range = autoRandom.rangeBits === 64 ? '' : `, ${autoRandom.rangeBits}`;
    parts.push(`/*T![auto_rand] AUTO_RANDOM(${autoRandom.shardBits}${range}) */`);
  } else if (column.autoIncrement) parts.push('AUTO_INCREMENT');
  if (column.onUpdateNow) parts.push(`ON UPDATE ${nowText(column.type)}`);
  return parts.join(' ') + commentText(column.comment, ' ');
}

/** A column's CHARACTER SET and COLLATE clauses, omitted where they match the defaults. */
function collationClauses(type: SqlType, { collation: tableCollation }: TableInfo): string[] {
  const collation = collationOfType(type);
  if (collation === null) return [];
  const charset = charsetName(collation);
  const parts = charset === charsetName(tableCollation) ? [] : [`CHARACTER SET ${charset}`];
  const isImplied = collation === tableCollation && collation === charsetOf(charset).collation;
  return isImplied ? parts : [...parts, `COLLATE ${collation}`];
}

function defaultClause(column: ColumnInfo, zone: Zone): string | undefined {
  if (column.autoIncrement || column.generated !== undefined) return undefined;
  const text = defaultText(column, zone);
  if (text === null) return column.nullable ? 'NULL' : undefined;
  return column.defaultValue.kind === 'now' || column.type.name === 'BIT'
    ? text
    : `'${escaped(text)}'`;
}

function keyText({
  name,
  unique,
  clustered,
  columns,
  prefixes,
  comment,
  type,
}: DescribedKey): string {
  const parts = columns.map((column, i) => {
    const length = prefixes[i] === undefined ? '' : `(${prefixes[i]})`;
    return `${quoted(column.name)}${length}`;
  });
  const list = `(${parts.join(',')})`;
  if (name === 'PRIMARY') {
    return `PRIMARY KEY ${list} /*T![clustered_index] ${clustered ? '' : 'NON'}CLUSTERED */`;
  }
  if (type !== undefined) return `${type} KEY ${quoted(name)} ${list}`;
  return `${unique ? 'UNIQUE KEY' : 'KEY'} ${quoted(name)} ${list}${commentText(comment, ' ')}`;
}
