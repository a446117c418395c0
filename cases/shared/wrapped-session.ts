import type { Parameter } from '../../cluster/shared/datum.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';

/** A session that delegates to another one. */
export class WrappedSession implements Session {
  constructor(private readonly session: Session) {}

  get id(): number {
    return this.session.id;
  }

  get transaction(): number | undefined {
    return this.session.transaction;
  }

  get txnInfo(): Session['txnInfo'] {
    return this.session.txnInfo;
  }

  get snapshot(): number | undefined {
    return this.session.snapshot;
  }

  get state(): Session['state'] {
    return this.session.state;
  }

  execute(sql: string, params?: readonly Parameter[]): Promise<QueryResult> {
    return this.session.execute(sql, params);
  }

  close(): void {
    this.session.close();
  }
}
