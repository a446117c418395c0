import type { MemorySettings } from '../memory/live-statement.ts';
import { logExpensiveQuery } from '../statement/expensive-query.ts';
import type { StatementSession } from './statement-session.ts';

/** Settings for the memory of a session's statements, from the session and its variables. */
export class SessionMemorySettings implements MemorySettings {
  constructor(private readonly session: StatementSession) {}

  get quota(): number {
    return this.session.variables.number('tidb_mem_quota_query');
  }

  get sql(): string {
    return this.session.running ?? '';
  }

  get bufferedBytes(): number {
    return this.session.txn.bufferedBytes;
  }

  get oomAction(): 'cancel' | 'log' {
    const action = this.global('tidb_mem_oom_action');
    if (action === '') return this.session.node.parts.configuration.oomAction;
    return action === 'LOG' ? 'log' : 'cancel';
  }

  get spillAllowed(): boolean {
    const allowed = this.global('tidb_enable_tmp_storage_on_oom');
    if (allowed === '') return this.session.node.parts.configuration.oomUseTmpStorage;
    return allowed === 'ON';
  }

  get inTransaction(): boolean {
    return this.session.inTransaction;
  }

  exceeded(): void {
    const { node, profile } = this.session;
    logExpensiveQuery(node, this.session, profile.memory.exceedMessage);
  }

  /** Empty where the version has no such variable. */
  private global(name: string): string {
    return this.session.node.parts.shared.globals.get(name);
  }
}
