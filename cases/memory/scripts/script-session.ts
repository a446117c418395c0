import { kindOf } from '../../../base/sql-text/kind.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { ScriptProgress } from '../../../checker/contract/script-counts.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { Choices } from '../../shared/choices.ts';
import { failureText, ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from '../execute/ample-quota.ts';
import type { ScenarioTables } from '../execute/scenario-tables.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { ScriptHistory } from './script-history.ts';

export interface ScriptSite {
  readonly server: ServerAccess;
  readonly tables: ScenarioTables;
  readonly choices: Choices;
  /** See `ScriptSet`. */
  readonly redacts?: boolean;
  report(record: ExecutionRecord): void;
  isOver(): boolean;
}

export interface ScriptJob extends ScriptSite {
  count(progress: ScriptProgress): void;
  /** Called after each script, to restart a server that is damaged or has failed before it. */
  recover(hasFailed: boolean): Promise<void>;
}

/** The connection of a script. After a panic has closed it, a new one takes over its state. */
export class ScriptSession {
  readonly history = new ScriptHistory();
  private session: PressureSession | undefined = undefined;

  constructor(private readonly server: ServerAccess) {}

  /** A lost session takes its transaction and its temporary tables with it. */
  async connect(): Promise<PressureSession> {
    if (this.session !== undefined) return this.session;
    const session = await this.server.connect();
    session.expectErrors?.();
    this.session = session;
    this.history.endTransaction(false);
    for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...this.history.sessionState])
      await session.digest(sql, 'text', 0).catch(ignoreFailure);
    return session;
  }

  disconnect(): void {
    this.session?.close();
    this.session = undefined;
  }

  /** Runs a statement with ample memory, and resolves to its error. Rejects if the session is lost. */
  async send(sql: string): Promise<string | undefined> {
    const session = await this.connect();
    const error = await session.digest(sql, 'text', 0).then(
      () => undefined,
      (thrown: unknown) => {
        if (thrown instanceof ConnectionLost) throw thrown;
        return failureText(thrown);
      },
    );
    await this.note(sql, error === undefined);
    return error;
  }

  /** Adds a statement that has ended to the history, unless the session has ended with it. */
  async note(sql: string, hasSucceeded: boolean): Promise<void> {
    if (this.session === undefined) return;
    const isInTransaction = (await this.session.observed.ping()) === true;
    if (hasSucceeded) this.history.add(sql, isInTransaction);
    else if (!isInTransaction) this.history.endTransaction(kindOf(sql) === 'schema');
  }
}
