import { formatTime } from '../../shared/log.ts';
import { LOGICAL_PER_MS, TSO_START_MS } from '../../shared/timestamp.ts';
import type { SessionActivity } from '../session/session-activity.ts';
import { sqlDigest } from '../sql/sql-digest.ts';
import { defined, type SchemaTable } from './definition.ts';

/** Current activity of a node's sessions. */
export const PROCESSLIST: SchemaTable = {
  name: 'PROCESSLIST',
  columns: defined(`
    ID bigint(21) unsigned not null default '0', USER varchar(16) not null default '',
    HOST varchar(64) not null default '', DB varchar(64), COMMAND varchar(16) not null default '',
    TIME int(7) not null default '0', STATE varchar(7), INFO longtext,
    DIGEST varchar(64) null default '', MEM bigint(21) unsigned, DISK bigint(21) unsigned,
    TxnStart varchar(64) not null default '', RESOURCE_GROUP varchar(32) not null default '',
    SESSION_ALIAS varchar(64) not null default '', ROWS_AFFECTED bigint unsigned,
    TIDB_CPU bigint not null default '0', TIKV_CPU bigint not null default '0'
  `),
  since: {
    'v8.5.0': ['RESOURCE_GROUP', 'SESSION_ALIAS', 'ROWS_AFFECTED', 'TIDB_CPU', 'TIKV_CPU'],
  },
  rows({ sessions, parts }) {
    const { nowUs } = parts.process.world;
    const sorted = [...sessions.values()].sort((a, b) => a.connectionId - b.connectionId);
    return sorted.map((session) => [
      session.connectionId,
      session.peer.user,
      session.peer.address,
      session.database === '' ? null : session.database,
      session.running === undefined ? 'Sleep' : 'Query',
      Math.floor((nowUs - session.sinceUs) / 1_000_000),
      stateOf(session),
      session.running ?? null,
      sqlDigest(session.running ?? '', parts.profile.name),
      session.memory.consumed,
      session.memory.diskConsumed,
      txnStartOf(session),
      'default',
      '',
      session.memory.current?.affectedRows ?? 0,
      0,
      0,
    ]);
  },
};

function stateOf({ autocommits, inTransaction }: SessionActivity): string {
  if (!inTransaction) return autocommits ? 'autocommit' : '';
  return autocommits ? 'in transaction; autocommit' : 'in transaction';
}

/** `02-22 20:00:01.250(327680)`: the start time and start ts of the open transaction. */
function txnStartOf({ inTransaction, memory }: SessionActivity): string {
  const ts = memory.last?.txnStartTs ?? 0;
  if (!inTransaction || ts === 0) return '';
  const date = formatTime(Math.floor(ts / LOGICAL_PER_MS) - TSO_START_MS);
  return `${date.slice(5, 23).replace('/', '-')}(${ts})`;
}
