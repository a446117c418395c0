import type { ResultDigest } from '../../../cases/pressure/result-digest.ts';
import { failureText, isRejection } from '../../../cases/responses.ts';
import { alarmOfError } from '../../../checker/contract/alarms.ts';
import { UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import { type FailedRequest, mayCommit } from '../../../cluster/shared/failed-request.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { ClientReports } from '../../phases/client-reports.ts';
import type { RealSession } from './mysql-source.ts';
import { withValues } from './parameters.ts';

/** One SQL server of a run. */
export interface SqlNode {
  /** As faults name it; undefined behind a load balancer. */
  readonly name: string | undefined;
  readonly reports: ClientReports;
  connect(): Promise<RealSession>;
}

/** A session of a case on any real database. It reports the requests that fail. */
export class ReportingSession implements RealSession {
  readonly id: number;
  /** See `FailedRequest`. */
  exposedSinceUs: number;
  /** Errors after the first on a closed connection are no news. */
  isClosed = false;

  private constructor(
    private readonly node: SqlNode,
    private readonly session: RealSession,
  ) {
    this.id = session.id;
    this.exposedSinceUs = node.reports.cluster.nowUs();
  }

  static async open(node: SqlNode): Promise<ReportingSession> {
    const fromUs = node.reports.cluster.nowUs();
    try {
      return new ReportingSession(node, await node.connect());
    } catch (thrown) {
      report(node, thrown, {
        connection: 0,
        sql: '',
        mayCommit: false,
        fromUs,
        exposedSinceUs: fromUs,
      });
      throw thrown;
    }
  }

  execute(sql: string, params?: readonly Parameter[]): Promise<QueryResult> {
    return this.request(withValues(sql, params), () => this.session.execute(sql, params));
  }

  executeUntimed(sql: string): Promise<QueryResult> {
    return this.request(sql, () => this.session.executeUntimed(sql));
  }

  digest(...statement: Parameters<RealSession['digest']>): Promise<ResultDigest> {
    return this.request(statement[0], () => this.session.digest(...statement));
  }

  /** Whoever pings reports the loss. */
  ping(): Promise<boolean> {
    return this.session.ping().catch((error: unknown) => {
      this.isClosed = true;
      throw error;
    });
  }

  isInTransaction(): boolean | undefined {
    return this.session.isInTransaction();
  }

  /** Those that its transaction has met; undefined in a run without any. */
  schemaChanges(): readonly string[] | undefined {
    return this.node.reports.schemaChangesSince?.(this.exposedSinceUs);
  }

  close(): void {
    this.isClosed = true;
    this.session.close();
  }

  private async request<T>(sql: string, send: () => Promise<T>): Promise<T> {
    const { node, id: connection, exposedSinceUs } = this;
    const fromUs = node.reports.cluster.nowUs();
    const wasInTransaction = this.isInTransaction();
    try {
      const result = await send();
      if (wasInTransaction === false || this.isInTransaction() === false)
        this.exposedSinceUs = fromUs;
      return result;
    } catch (thrown) {
      const request = { connection, sql, mayCommit: mayCommit(sql, wasInTransaction === true) };
      if (!this.isClosed && !isRejection(thrown))
        report(node, thrown, { ...request, fromUs, exposedSinceUs });
      this.isClosed ||= thrown instanceof ConnectionLost;
      throw thrown;
    }
  }
}

function report(
  { name, reports }: SqlNode,
  thrown: unknown,
  request: Omit<FailedRequest, 'node' | 'error' | 'untilUs'>,
): void {
  if (reports.isEnding) return;
  const [error, untilUs] = [failureText(thrown), reports.cluster.nowUs()];
  reports.errors.add({ ...request, node: name, error, untilUs });
  if (alarmOfError(error) === undefined) return;
  const { sql, connection, fromUs, exposedSinceUs } = request;
  const sent = { sql, connection, beganUs: fromUs, ...(name && { node: name }) };
  const schemaChanges = reports.schemaChangesSince?.(exposedSinceUs);
  const record = { ...UNATTRIBUTED, sql, error, sent, ...(schemaChanges && { schemaChanges }) };
  reports.records.push({ record, fromUs, untilUs });
}
