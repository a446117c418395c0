import { isOnRows } from '../../../../base/sql-text/kind.ts';
import type { PressureSession } from '../../../../cases/memory/server-access.ts';
import { STATEMENT_LIMIT_US } from '../../../../cases/shared/pressure/case-query.ts';
import {
  endingOf,
  examineSession,
  withExcuse,
} from '../../../../cases/shared/pressure/executor.ts';
import { Supervisor } from '../../../../cases/shared/pressure/supervisor.ts';
import type {
  RecordedSession,
  StatementListener,
} from '../../../../cases/shared/statements/recorded-session.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { NO_RESPONSE } from '../../../../checker/errors/symptoms.ts';
import type { StatementFailure, StatementRecord } from '../../../../checker/statements/record.ts';
import { ConnectionLost } from '../../../../cluster/shared/errors.ts';
import type { QueryResult } from '../../../../cluster/shared/session.ts';
import { withValues } from '../../../../runner/mysql-client/parameters.ts';
import { withTimeout } from '../../../../runner/mysql-client/timeout.ts';
import type { RealSession } from '../../connect/mysql-source.ts';
import { succeeds } from '../../connect/server-queries.ts';
import { connectTo, judgedSession, type SqlNode } from '../../connect/sql-node.ts';
import type { Claimant } from './log-claims.ts';
import type { NodeObserver } from './node-observer.ts';
import { type ConnectionParts, RealConnection } from './real-connection.ts';
import { SessionSteps } from './session-steps.ts';
import type { TableJournal } from './table-journal.ts';

const NO_ROWS: QueryResult = {
  columns: [],
  rows: [],
  affectedRows: 0,
  lastInsertId: 0,
  warnings: 0,
};

export type TidbSession = RecordedSession & PressureSession & { readonly observed: RealConnection };

/**
 * Opens a session on a real TiDB, with the view from outside that the quota contract needs.
 *
 * @param journal absent for a search, which makes all its executions itself
 */
export async function openObserved(
  node: SqlNode,
  observer: NodeObserver,
  journal?: TableJournal,
): Promise<TidbSession> {
  const connection = await connectTo(node);
  let observed: RealConnection | undefined;
  const session = judgedSession(node, {
    ...connection,
    execute: (sql, params) =>
      observed?.isMeasuring
        ? connection.executeUntimed(withValues(sql, params))
        : connection.execute(sql, params),
  });
  const { rows } = await session
    .execute('SELECT CONNECTION_ID(), @@tidb_mem_quota_query')
    .catch((error: unknown) => {
      session.close();
      throw error;
    });
  const [id, quotaBytes] = rows[0] ?? [];
  const steps = new SessionSteps(Number(quotaBytes) || 0, journal);
  // A script chooses its own database.
  const isOurs = observer.node.isOwn ? 'TRUE' : 'db = DATABASE()';
  const parts = { id: String(id), steps, isOurs };
  observed = new RealConnection(observer, { ...parts, session: stateOf(session, connection) });
  const digest: PressureSession['digest'] = async (sql, ...reading) => {
    const sent = connection.digest(sql, ...reading);
    const response = observed.isMeasuring ? sent : withinLimit(sent, observed, connection);
    await session.record(sql, undefined, () => response.then(() => NO_ROWS));
    return response;
  };
  const expectErrors = (): void => {
    session.listeners.splice(session.listeners.indexOf(node.reports), 1);
  };
  const opened = Object.assign(session, { observed, digest, expectErrors });
  session.listeners.push(new ContractListener(opened, observer, steps, journal !== undefined));
  const ends = observer.foreignLogs.map(({ own }) => own.add(parts.id));
  session.listeners.push({
    ended() {},
    closed() {
      for (const end of ends) end();
    },
  });
  return opened;
}

/** For a statement that no supervisor watches. Closing its connection would not stop it. */
async function withinLimit<T>(
  response: Promise<T>,
  observed: RealConnection,
  connection: RealSession,
): Promise<T> {
  const ended = succeeds(response);
  if (await succeeds(withTimeout(ended, STATEMENT_LIMIT_US / 1000))) return response;
  await new Supervisor(observed).kill('CONNECTION');
  connection.close();
  throw new ConnectionLost(NO_RESPONSE);
}

function stateOf(session: RecordedSession, connection: RealSession): ConnectionParts['session'] {
  return {
    isInTransaction: () => connection.isInTransaction(),
    get exposedSinceUs() {
      return session.exposedSinceUs;
    },
    // Whoever pings reports the loss.
    ping: () =>
      connection.ping().catch((error: unknown) => {
        session.isClosed = true;
        throw error;
      }),
  };
}

/**
 * Besides the statements of the executor, the contract gets each one that a memory limit ended,
 * that panicked, or that got no response under a lowered quota.
 */
class ContractListener implements StatementListener {
  /** The running statements that the executor does not supervise, with their claims on the log. */
  private readonly running = new Map<StatementRecord, Claimant>();

  constructor(
    private readonly session: TidbSession,
    private readonly observer: NodeObserver,
    private readonly steps: SessionSteps,
    private readonly makesExecutions: boolean,
  ) {}

  sent(statement: StatementRecord): void {
    if (!this.session.observed.isMeasuring)
      this.running.set(statement, this.observer.claims.keepFrom(statement.fromUs));
  }

  async ended(statement: StatementRecord): Promise<void> {
    const claim = this.running.get(statement);
    this.running.delete(statement);
    try {
      if (claim && this.makesExecutions) await this.examine(statement);
    } finally {
      claim?.end();
    }
    if (statement.failure) this.steps.failed(statement.sql);
    else this.steps.succeeded(statement.sql);
  }

  /** A client that gives up on a statement leaves it running. */
  closed(): void {
    for (const [{ sql }, claim] of this.running) {
      if (this.makesExecutions && this.steps.isUnderPressure && !this.session.isClosed)
        this.abandon(sql);
      claim.end();
    }
    this.running.clear();
  }

  private async examine(statement: StatementRecord): Promise<void> {
    const { steps, observer } = this;
    const { observed } = this.session;
    const { sql, failure, fromUs } = statement;
    if (failure !== undefined) {
      const record = await this.executionOf(statement, failure);
      if (record)
        await observed.report(Promise.resolve(withExcuse(record, observed, fromUs)), fromUs);
    } else if (steps.isUnderPressure && isOnRows(sql))
      await observer.attributeSpill(steps.quotaBytes, fromUs, () => ({
        ...steps.recordOf(sql),
        ending: 'completed',
      }));
  }

  private async executionOf(
    { sql, wasInTransaction, exposedSinceUs }: StatementRecord,
    { thrown, mayCommit }: StatementFailure,
  ): Promise<ExecutionRecord | undefined> {
    const { steps, session } = this;
    const schemaChanges = this.observer.node.reports.schemaChangesSince?.(exposedSinceUs);
    const record = {
      sql,
      quotaBytes: steps.quotaBytes,
      ...endingOf(thrown),
      ...(schemaChanges && { schemaChanges }),
    };
    if (record.ending === 'failed') return undefined;
    if (record.ending !== 'disconnected') {
      const keepsTransaction = wasInTransaction && isOnRows(sql);
      return {
        ...record,
        ...(await examineSession(session, { limitUs: STATEMENT_LIMIT_US }, keepsTransaction)),
      };
    }
    if (!steps.isUnderPressure) return undefined;
    if (record.error?.includes(NO_RESPONSE)) return this.abandon(sql);
    // TiDB closes the connection of an undetermined commit on purpose.
    return mayCommit ? undefined : record;
  }

  private abandon(sql: string): undefined {
    this.observer.examineAbandoned(this.session.observed, {
      ...this.steps.recordOf(sql),
      ending: 'timed out',
    });
  }
}
