import type { SqlError } from '../../shared/errors.ts';
import type { MemorySettings } from '../memory/live-statement.ts';
import { logExpensiveQuery } from '../statement/expensive-query.ts';
import type { StatementSession } from './statement-session.ts';

/** Settings for the memory of a session's statements, from the session and its variables. */
export class SessionMemorySettings implements MemorySettings {
  constructor(private readonly session: StatementSession) {}

  get quota(): number {
    return this.session.settings.quota;
  }

  get sql(): string {
    return this.session.running ?? '';
  }

  get bufferedBytes(): number {
    return this.session.txn.bufferedBytes;
  }

  get oomAction(): 'cancel' | 'log' {
    const action = this.session.settings.oomAction;
    if (action === '') return this.session.node.parts.configuration.oomAction;
    return action === 'LOG' ? 'log' : 'cancel';
  }

  get spillAllowed(): boolean {
    const allowed = this.session.settings.tmpStorage;
    if (allowed === '') return this.session.node.parts.configuration.oomUseTmpStorage;
    return allowed === 'ON';
  }

  get inTransaction(): boolean {
    return this.session.inTransaction;
  }

  get killError(): SqlError | undefined {
    return this.session.interruption.error;
  }

  exceeded(): void {
    const { node, profile } = this.session;
    logExpensiveQuery(node, this.session, profile.memory.exceedMessage);
  }
}
