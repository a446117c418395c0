import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import { charsetName } from '../../shared/charsets.ts';
import { lastQueryInfo, lastTxnInfo } from './last-txn-info.ts';
import type { StatementSession } from './statement-session.ts';

/** The value of a variable derived from session state; undefined for all other variables. */
export function sessionStateVariable(session: StatementSession, name: string): string | undefined {
  switch (name) {
    case 'last_insert_id':
    case 'identity':
      return String(session.lastInsertId);
    case 'tidb_current_ts':
      return String(session.inTransaction ? session.txn.current?.startTs : 0);
    case 'tidb_last_query_info':
      return lastQueryInfo(session.txn.latestTs);
    case 'tidb_last_txn_info':
      return lastTxnInfo(session.txn.lastWriter);
    case 'collation_database':
      return session.schema.collationOf(session.database);
    case 'character_set_database':
      return charsetName(session.schema.collationOf(session.database));
    case 'pseudo_thread_id':
      return String(session.connectionId);
    case 'warning_count':
      return String(session.diagnostics.previous.length);
    case 'timestamp': {
      const isSet = session.settings.timestampUs !== undefined;
      const us = VIRTUAL_EPOCH_US + session.node.parts.process.wallUs();
      return isSet ? undefined : String(us / 1_000_000);
    }
    case 'error_count':
      return String(session.diagnostics.previous.filter(({ level }) => level === 'Error').length);
    default:
      return undefined;
  }
}
