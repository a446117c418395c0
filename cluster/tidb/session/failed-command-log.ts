import type { SqlError } from '../../shared/errors.ts';
import { loggedMessage, TracedError } from '../memory/panic.ts';
import { sourceOf } from '../memory/stack.ts';
import type { StatementSession } from './statement-session.ts';

/** The server status bits that are logged. */
const IN_TRANSACTION = 1;
const AUTOCOMMIT = 2;

/** Logs a command that failed. */
export function logCommandFailed(session: StatementSession, error: SqlError): void {
  const { log, profile } = session.node.parts;
  const { connectionId, peer, inTransaction, autocommits, variables } = session;
  const status = (inTransaction ? IN_TRANSACTION : 0) | (autocommits ? AUTOCOMMIT : 0);
  const collation = variables.text('collation_connection');
  const flags = `status:${status.toString(2)}, collation:${collation}, user:${peer.user}`;
  const trace = error instanceof TracedError ? `\n${error.trace}` : '';
  log('INFO', sourceOf(profile, 'conn.go', 1119), 'command dispatched failed', [
    ['conn', connectionId],
    ['connInfo', `id:${connectionId}, addr:${peer.address} ${flags}`],
    ['command', 'Query'],
    ['status', `inTxn:${inTransaction ? 1 : 0}, autocommit:${autocommits ? 1 : 0}`],
    ['sql', session.running ?? ''],
    ['txn_mode', (variables.text('tidb_txn_mode') || 'optimistic').toUpperCase()],
    ['timestamp', session.memory.last?.txnStartTs ?? 0],
    ['err', `${loggedMessage(error)}${trace}`],
  ]);
}
