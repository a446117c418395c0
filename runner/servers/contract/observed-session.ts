import { failureText, ignoreFailure } from '../../../cases/responses.ts';
import { quotaEnding } from '../../../checker/contract/errors.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';
import { NO_RESPONSE } from '../mysql-session.ts';
import type { RealSession } from '../mysql-source.ts';
import type { TableJournal } from './table-journal.ts';

const SETS_QUOTA = /\btidb_mem_quota_query\s*=\s*([^\s,;]+)/i;

/** A repetition must not change the settings of the whole server. */
const SETS_GLOBAL = /\bGLOBAL\b/i;

/** The statements that do not end a transaction, whether they succeed or not. */
const KEEPS_TRANSACTION = /^\W*(?:SELECT|WITH|INSERT|REPLACE|UPDATE|DELETE)\b/i;

/** Reads that a script does not need. */
const DIAGNOSTIC = /^(?:EXPLAIN|SHOW|SELECT @@)|information_schema/i;

/** A quota from here on is no pressure: it is TiDB's default. */
const DEFAULT_QUOTA_BYTES = 2 ** 30;

export interface SessionObserver {
  failed(record: ExecutionRecord, tookMs: number): Promise<void>;
  /** A statement has completed under a lowered quota. It may still have leaked. */
  completed(describe: () => ExecutionRecord): Promise<void>;
}

/**
 * A session of any case on a real TiDB. It makes a record of each statement that a memory limit
 * ended, that panicked, or that got no response under a lowered quota.
 */
export class ContractSession implements Session {
  readonly id: number;
  /** The latest SET statement of each list of variables. */
  private readonly settings = new Map<string, string>();
  /** The successful statements of the open transaction. */
  private past: string[] = [];
  private quotaBytes = 0;
  private running: string | undefined = undefined;
  private isClosed = false;

  constructor(
    private readonly session: RealSession,
    private readonly journal: TableJournal,
    private readonly observer: SessionObserver,
  ) {
    this.id = session.id;
  }

  async execute(sql: string): Promise<QueryResult> {
    const fromMs = performance.now();
    const wasInTransaction = this.session.isInTransaction() === true;
    this.running = sql;
    try {
      const result = await this.session.execute(sql).finally(() => {
        this.running = undefined;
      });
      if (this.isUnderPressure && KEEPS_TRANSACTION.test(sql)) {
        await this.observer.completed(() => ({ ...this.stepsOf(sql), ending: 'completed' }));
      }
      this.remember(sql.trim().replace(/;$/, ''));
      return result;
    } catch (thrown) {
      const record = await this.recordOf(sql, thrown, wasInTransaction);
      if (record !== undefined) await this.observer.failed(record, performance.now() - fromMs);
      if (/^COMMIT/i.test(sql)) this.past = [];
      throw thrown;
    }
  }

  /** A client that gives up on a statement leaves it running. */
  close(): void {
    if (this.running !== undefined && !this.isClosed && this.isUnderPressure) {
      void this.observer.failed(
        { ...this.stepsOf(this.running), ending: 'timed out', error: NO_RESPONSE },
        0,
      );
    }
    this.isClosed = true;
    this.session.close();
  }

  private get isUnderPressure(): boolean {
    return this.quotaBytes > 0 && this.quotaBytes < DEFAULT_QUOTA_BYTES;
  }

  private remember(sql: string): void {
    if (/^SET\s/i.test(sql)) {
      if (SETS_GLOBAL.test(sql)) return;
      const quota = SETS_QUOTA.exec(sql)?.[1];
      if (quota !== undefined) this.quotaBytes = Math.max(0, Number(quota) || 0);
      if (quota !== undefined && !sql.includes(',')) return;
      const variables = sql.replaceAll(/=[^,]*/g, '');
      this.settings.delete(variables);
      this.settings.set(variables, sql);
    } else if (/^(?:BEGIN|START TRANSACTION)/i.test(sql)) this.past = [sql];
    else if (/^ROLLBACK$/i.test(sql)) this.past = [];
    else if (/^COMMIT/i.test(sql)) this.journal.add([...this.past.splice(0), sql]);
    else if (this.past.length === 0) this.journal.add([sql]);
    else if (!DIAGNOSTIC.test(sql)) this.past.push(sql);
  }

  private async recordOf(
    sql: string,
    thrown: unknown,
    wasInTransaction: boolean,
  ): Promise<ExecutionRecord | undefined> {
    const error = failureText(thrown);
    if (thrown instanceof ConnectionLost) {
      const isNews = !this.isClosed && this.isUnderPressure;
      this.isClosed = true;
      const ending = thrown.message === NO_RESPONSE ? 'timed out' : 'disconnected';
      return isNews ? { ...this.stepsOf(sql), ending, error } : undefined;
    }
    const ending = quotaEnding(error, true);
    if (ending === undefined) return undefined;
    // A ping is no statement, so it changes nothing that the case could notice.
    const isOpen = await this.session.ping().catch(ignoreFailure);
    const record = { ...this.stepsOf(sql), ending, error };
    if (this.isClosed) return record;
    this.isClosed = isOpen === undefined;
    const hasEnded = wasInTransaction && KEEPS_TRANSACTION.test(sql) && !isOpen;
    return {
      ...record,
      session: this.isClosed ? 'closed' : hasEnded ? 'transaction ended' : 'usable',
    };
  }

  private stepsOf(sql: string): Pick<ExecutionRecord, 'sql' | 'quotaBytes' | 'scenario'> {
    const { quotaBytes } = this;
    const isRead = /^\W*(?:SELECT|WITH)\b/i.test(sql);
    // Repetitions must leave the tables as they are.
    const past = this.past.length > 0 || isRead ? [...this.past] : ['BEGIN'];
    const setup = KEEPS_TRANSACTION.test(sql) ? this.journal.setupFor([...past, sql]) : undefined;
    if (setup === undefined) return { sql, quotaBytes };
    const settings = [...this.settings.values()];
    const forSetup = settings.filter((each) => !each.includes('tidb_'));
    const scenario = {
      setup: [...forSetup, ...setup],
      settings,
      past,
      sql,
      quotaBytes: quotaBytes || DEFAULT_QUOTA_BYTES,
    };
    return { sql, quotaBytes, scenario };
  }
}
