import type { PressureSession } from '../../../../cases/memory/server-access.ts';
import { STATEMENT_LIMIT_US } from '../../../../cases/pressure/case-query.ts';
import { endingOf, examineSession, withExcuse } from '../../../../cases/pressure/executor.ts';
import type { ResultDigest } from '../../../../cases/pressure/result-digest.ts';
import { NO_RESPONSE } from '../../../../checker/causes/symptoms.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { Parameter } from '../../../../cluster/shared/datum.ts';
import { mayCommit } from '../../../../cluster/shared/failed-request.ts';
import type { QueryResult } from '../../../../cluster/shared/session.ts';
import { withValues } from '../../connect/parameters.ts';
import { ReportingSession, type SqlNode } from '../../connect/reporting-session.ts';
import type { NodeObserver } from './node-observer.ts';
import { RealConnection } from './real-connection.ts';
import { KEEPS_TRANSACTION, SessionSteps } from './session-steps.ts';
import type { TableJournal } from './table-journal.ts';

/**
 * A session of any case on a real TiDB. Besides the statements of the executor, it makes a record
 * of each one that a memory limit ended, that panicked, or that got no response under a lowered
 * quota.
 */
export class ContractSession implements PressureSession {
  readonly id: number;
  readonly observed: RealConnection;
  private running: string | undefined = undefined;

  private constructor(
    private readonly session: ReportingSession,
    private readonly observer: NodeObserver,
    private readonly steps: SessionSteps,
    private readonly makesRecords: boolean,
    id: string,
  ) {
    this.id = session.id;
    this.observed = new RealConnection(observer, { id, session, steps, isOurs: 'db = DATABASE()' });
  }

  /** @param journal absent for a search, which makes all its records itself */
  static async open(
    node: SqlNode,
    observer: NodeObserver,
    journal?: TableJournal,
  ): Promise<ContractSession> {
    const session = await ReportingSession.open(node);
    try {
      const { rows } = await session.execute('SELECT CONNECTION_ID(), @@tidb_mem_quota_query');
      const [id, quotaBytes] = rows[0] ?? [];
      const steps = new SessionSteps(Number(quotaBytes) || 0, journal);
      return new ContractSession(session, observer, steps, journal !== undefined, String(id));
    } catch (error) {
      session.close();
      throw error;
    }
  }

  async execute(text: string, params?: readonly Parameter[]): Promise<QueryResult> {
    const sql = withValues(text, params);
    const { session, steps, observer, observed } = this;
    const send = (): Promise<QueryResult> => session.execute(text, params);
    try {
      const result = await (observed.isMeasuring
        ? session.executeUntimed(sql)
        : this.watch(sql, send).finally(observer.claims.keepFrom(observed.nowUs()).end));
      steps.succeeded(sql);
      return result;
    } catch (error) {
      steps.failed(sql);
      throw error;
    }
  }

  digest(...statement: Parameters<PressureSession['digest']>): Promise<ResultDigest> {
    return this.session.digest(...statement);
  }

  /** A client that gives up on a statement leaves it running. */
  close(): void {
    const { running, session, steps } = this;
    if (running !== undefined && !session.isClosed && steps.isUnderPressure) this.abandon(running);
    this.running = undefined;
    session.close();
  }

  private async watch(sql: string, send: () => Promise<QueryResult>): Promise<QueryResult> {
    const { session, steps } = this;
    if (!this.makesRecords || session.isClosed) return send();
    const fromUs = this.observed.nowUs();
    const wasInTransaction = session.isInTransaction() === true;
    this.running = sql;
    try {
      const result = await send();
      this.running = undefined;
      if (steps.isUnderPressure && KEEPS_TRANSACTION.test(sql))
        await this.observer.attributeSpill(() => ({ ...steps.recordOf(sql), ending: 'completed' }));
      return result;
    } catch (thrown) {
      if (this.running === undefined) throw thrown;
      this.running = undefined;
      const record = await this.recordOf(sql, thrown, wasInTransaction);
      if (record !== undefined)
        await this.observed.report(
          Promise.resolve(withExcuse(record, this.observed, fromUs)),
          fromUs,
        );
      throw thrown;
    }
  }

  private async recordOf(
    sql: string,
    thrown: unknown,
    wasInTransaction: boolean,
  ): Promise<ExecutionRecord | undefined> {
    const { steps } = this;
    const schemaChanges = this.session.schemaChanges();
    const record = {
      sql,
      quotaBytes: steps.quotaBytes,
      ...endingOf(thrown),
      ...(schemaChanges && { schemaChanges }),
    };
    if (record.ending === 'failed') return undefined;
    if (record.ending !== 'disconnected') {
      const keepsTransaction = wasInTransaction && KEEPS_TRANSACTION.test(sql);
      return {
        ...record,
        ...(await examineSession(this, { limitUs: STATEMENT_LIMIT_US }, keepsTransaction)),
      };
    }
    if (!steps.isUnderPressure) return undefined;
    if (record.error?.includes(NO_RESPONSE)) return this.abandon(sql);
    // TiDB closes the connection of an undetermined commit on purpose.
    return mayCommit(sql, wasInTransaction) ? undefined : record;
  }

  private abandon(sql: string): undefined {
    this.observer.examineAbandoned(this.observed, {
      ...this.steps.recordOf(sql),
      ending: 'timed out',
    });
  }
}
