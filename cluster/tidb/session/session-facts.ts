import { charsetName } from '../../shared/charsets.ts';
import { VIRTUAL_EPOCH_US } from '../executor/expression/dates/temporal.ts';
import type { SqlSession } from './session.ts';

/** Value of a variable that the session's own state decides; undefined for all others. */
export function sessionFact(session: SqlSession, name: string): string | undefined {
  switch (name) {
    case 'last_insert_id':
    case 'identity':
      return String(session.lastInsertId);
    case 'tidb_current_ts':
      return String(session.snapshot ?? 0);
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
