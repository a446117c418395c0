/**
 * Executes SHOW and DESC. Each kind of SHOW produces a temporary table, which the statement's LIKE
 * or WHERE clause then filters.
 */

import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import { notSimulated } from '../../shared/errors.ts';
import type { QueryResult } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import { formatDatetime } from '../executor/expression/dates/temporal.ts';
import type { Value } from '../executor/expression/value.ts';
import type { BoundStatement, StatementSession } from '../session/statement-session.ts';
import { selectNode } from '../sql/ast/nodes.ts';
import type { Select, Show, ShowSubject } from '../sql/index.ts';
import { type Listing, listing, resultOf, selected, whereLike } from './listing.ts';
import {
  columns,
  createDatabase,
  createTable,
  databases,
  indexes,
  tableStatus,
  tables,
} from './tables.ts';

type Lister = (session: StatementSession, show: Show) => Listing;

const LISTERS: Partial<Record<ShowSubject, Lister>> = {
  variables,
  status,
  warnings,
  errors: warnings,
  tables,
  databases,
  grants,
  columns,
  index: indexes,
  'table-status': tableStatus,
  processlist,
  'create-table': createTable,
  'create-database': createDatabase,
  'create-missing-database': createDatabase,
  'warning-count': warningCount,
  'error-count': warningCount,
  'stats-meta': statsMeta,
  config: from('CLUSTER_CONFIG', 'Type, Instance, KEY AS Name, Value'),
  engines: from('ENGINES', 'Engine, Support, Comment, Transactions, XA, Savepoints'),
  charset: from(
    'CHARACTER_SETS',
    'CHARACTER_SET_NAME AS Charset, Description, DEFAULT_COLLATE_NAME AS Default collation, Maxlen',
  ),
  collation: from(
    'COLLATIONS',
    `COLLATION_NAME AS Collation, CHARACTER_SET_NAME AS Charset, Id, IS_DEFAULT AS Default,
    IS_COMPILED AS Compiled, Sortlen, Pad_attribute`,
  ),
  plugins: empty('Name', 'Status', 'Type', 'Library', 'License', 'Version'),
  'open-tables': empty('Database', 'Table', '#In_use', '#Name_locked'),
  triggers: empty(
    'Trigger',
    'Event',
    'Table',
    'Statement',
    'Timing',
    'Created',
    'sql_mode',
    'Definer',
    'character_set_client',
    'collation_connection',
    'Database Collation',
  ),
  events: empty(
    'Db',
    'Name',
    'Time zone',
    'Definer',
    'Type',
    'Execute At',
    'Interval Value',
    'Interval Field',
    'Starts',
    'Ends',
    'Status',
    'Originator',
    'character_set_client',
    'collation_connection',
    'Database Collation',
  ),
  'routine-status': empty(
    'Db',
    'Name',
    'Type',
    'Definer',
    'Modified',
    'Created',
    'Security_type',
    'Comment',
    'character_set_client',
    'collation_connection',
    'Database Collation',
  ),
};

/** SHOW and DESCRIBE. Throws 1146, 1049, and 1235 for a form that is not simulated. */
export function* showRows(
  session: StatementSession,
  written: Show,
  bound: BoundStatement,
): Wait<QueryResult> {
  const { likeMarker } = written;
  const pattern = likeMarker === undefined ? written.like : String(bound.params[likeMarker]);
  const show = { ...written, like: pattern };
  const lister = LISTERS[show.subject];
  if (lister === undefined) {
    throw notSimulated(`SHOW ${show.subject.replaceAll('-', ' ').toUpperCase()}`);
  }
  const all = lister(session, show);
  if (show.where !== undefined) return yield* session.select(queryOf(show), bound, all);
  return resultOf(show.like === undefined ? all : whereLike(all, show.like));
}

function queryOf({ where }: Show): Select {
  const table = { schema: undefined, name: '' };
  return selectNode({
    where,
    items: [{ kind: 'wildcard', schema: undefined, table: undefined }],
    from: { kind: 'table', table, alias: undefined, indexHints: [], asOf: undefined },
  });
}

function empty(...names: readonly string[]): Lister {
  return () => listing(names, []);
}

function from(table: string, list: string): Lister {
  return (session) => selected(session, table, list);
}

/** SHOW PROCESSLIST without FULL truncates the Info column (at index `INFO_AT`) to this length. */
const INFO_LENGTH = 100;
const INFO_AT = 7;

function variables({ variables: own }: StatementSession, { scope }: Show): Listing {
  return listing(['Variable_name', 'Value'], own.entries(scope === 'global'));
}

function warnings({ warnings: all }: StatementSession, { subject }: Show): Listing {
  const wanted = subject === 'errors' ? all.filter(({ level }) => level === 'Error') : all;
  const rows = wanted.map(({ level, code, message }) => [level, code, message]);
  return listing(['Level', '#Code', 'Message'], rows);
}

/** SHOW COUNT(*) WARNINGS, SHOW COUNT(*) ERRORS. */
function warningCount({ warnings: all }: StatementSession, { subject }: Show): Listing {
  const errors = all.filter(({ level }) => level === 'Error');
  return listing(['#Count'], [[subject === 'error-count' ? errors.length : all.length]]);
}

function processlist(session: StatementSession, { full }: Show): Listing {
  const list = 'Id, User, Host, db, Command, Time, State, Info';
  const { name, columns, rows } = selected(session, 'PROCESSLIST', list);
  const shortened = (row: readonly Value[]): Value[] =>
    row.map((value, at) =>
      at === INFO_AT ? (value?.toString().slice(0, INFO_LENGTH) ?? null) : value,
    );
  return { name, columns, rows: () => (full ? rows() : rows().map(shortened)) };
}

/** SHOW STATUS of a server without TLS or compression. */
function status({ node }: StatementSession): Listing {
  const { process, shared } = node.parts;
  const uptime = Math.floor((process.world.nowUs - node.startedUs) / 1_000_000);
  const tls = { Ssl_cipher: '', Ssl_cipher_list: '', Ssl_verify_mode: '0', Ssl_version: '' };
  const all = { ...tls, Uptime: String(uptime), ddl_schema_version: String(shared.schema.version) };
  return listing(['Variable_name', 'Value'], Object.entries(all));
}

function grants(): Listing {
  const all = "GRANT ALL PRIVILEGES ON *.* TO 'root'@'%' WITH GRANT OPTION";
  return listing(['Grants for User'], [[all]]);
}

function statsMeta({ node }: StatementSession): Listing {
  const { schema, statistics } = node.parts.shared;
  const rows = schema.allTables().flatMap(({ id, database, name }) => {
    const found = statistics.get(id);
    if (found === undefined) return [];
    const time = formatDatetime(VIRTUAL_EPOCH_US + found.atUs, 0);
    return [[database, name, '', time, 0, found.rows, time]];
  });
  const analyzed = node.parts.profile.shown.newColumns ? ['Last_analyze_time'] : [];
  const nameColumns = ['Db_name', 'Table_name', 'Partition_name'];
  return listing([...nameColumns, 'Update_time', '#Modify_count', '#Row_count', ...analyzed], rows);
}
