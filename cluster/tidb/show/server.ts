import type { Value } from '../executor/expression/value.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Show } from '../sql/index.ts';
import { type Listing, listing, selected } from './listing.ts';

/** Without FULL, SHOW PROCESSLIST shows so much of a text, in this column. */
const INFO_LENGTH = 100;
const INFO_AT = 7;

export function variables({ variables: own }: StatementSession, { scope }: Show): Listing {
  return listing(['Variable_name', 'Value'], own.entries(scope === 'global'));
}

export function warnings({ warnings: all }: StatementSession, { subject }: Show): Listing {
  const wanted = subject === 'errors' ? all.filter(({ level }) => level === 'Error') : all;
  const rows = wanted.map(({ level, code, message }) => [level, code, message]);
  return listing(['Level', '#Code', 'Message'], rows);
}

/** SHOW COUNT(*) WARNINGS, SHOW COUNT(*) ERRORS. */
export function warningCount({ warnings: all }: StatementSession, { subject }: Show): Listing {
  const errors = all.filter(({ level }) => level === 'Error');
  return listing(['#Count'], [[subject === 'error-count' ? errors.length : all.length]]);
}

export function processlist(session: StatementSession, { full }: Show): Listing {
  const list = 'Id, User, Host, db, Command, Time, State, Info';
  const { name, columns, rows } = selected(session, 'PROCESSLIST', list);
  const shortened = (row: readonly Value[]): Value[] =>
    row.map((value, at) =>
      at === INFO_AT ? (value?.toString().slice(0, INFO_LENGTH) ?? null) : value,
    );
  return { name, columns, rows: () => (full ? rows() : rows().map(shortened)) };
}

/** SHOW STATUS of a server without TLS and without compression. */
export function status({ node }: StatementSession): Listing {
  const { process, shared } = node.parts;
  const uptime = Math.floor((process.world.nowUs - node.startedUs) / 1_000_000);
  return listing(
    ['Variable_name', 'Value'],
    [
      ['Ssl_cipher', ''],
      ['Ssl_cipher_list', ''],
      ['Ssl_verify_mode', '0'],
      ['Ssl_version', ''],
      ['Uptime', String(uptime)],
      ['ddl_schema_version', String(shared.schema.version)],
    ],
  );
}

export function grants(): Listing {
  const all = "GRANT ALL PRIVILEGES ON *.* TO 'root'@'%' WITH GRANT OPTION";
  return listing(['Grants for User'], [[all]]);
}
