import { failureText } from '../../../cases/shared/responses.ts';
import { RecordedSession } from '../../../cases/shared/statements/recorded-session.ts';
import { withValues } from '../../../runner/mysql-client/parameters.ts';
import type { ClientReports } from '../../../runner/phases/client-reports.ts';
import type { RealSession } from './mysql-source.ts';

/** One SQL server of a run. */
export interface SqlNode {
  /** As faults name it; undefined behind a load balancer. */
  readonly name: string | undefined;
  /** Such as `TiDB v8.5.0`. */
  readonly version?: string;
  readonly reports: ClientReports;
  connect(): Promise<RealSession>;
}

/** Reports the attempt if it fails. */
export async function connectTo(node: SqlNode): Promise<RealSession> {
  const { name, reports } = node;
  const fromUs = reports.cluster.nowUs();
  try {
    return await node.connect();
  } catch (thrown) {
    const times = { fromUs, exposedSinceUs: fromUs, untilUs: reports.cluster.nowUs() };
    const error = failureText(thrown);
    reports.failed({ node: name, connection: 0, sql: '', error, mayCommit: false, ...times });
    throw thrown;
  }
}

/** A session of a case on any real database. */
export function judgedSession(
  { name, reports }: SqlNode,
  connection: RealSession,
): RecordedSession {
  const session = new RecordedSession(connection, {
    node: name,
    nowUs: () => reports.cluster.nowUs(),
    isInTransaction: () => connection.isInTransaction(),
    countsFoundRows: true,
    withValues,
  });
  session.listeners.push(reports);
  return session;
}
