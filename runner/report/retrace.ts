import type { CaseKind } from '../../cases/index.ts';
import { WrappedSession } from '../../cases/wrapped-session.ts';
import { compose } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { QueryResult, Session, SessionSource } from '../../cluster/shared/session.ts';
import { virtualUs } from '../../cluster/shared/timestamp.ts';
import type { Served, SimulatedCluster } from '../../cluster/surface.ts';
import type { Retraced, RunReport, WorstStatement } from '../../reports/model/run-report.ts';
import { SECOND_US } from '../settings/duration.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';
import { Halted, simulate } from '../simulation/simulate.ts';
import { UNWATCHED } from '../simulation/simulation.ts';
import { composeSteps, type RecordedStatement } from './compose-steps.ts';

/** Extra time to simulate, because a commit is acknowledged before all stores apply it; µs. */
const AFTER_US = 200_000;
/** Timeout and polling interval for EXPLAIN; µs. */
const EXPLAIN_TIMEOUT_US = SECOND_US;
const STEP_US = 10_000;

/** Maximum number of operations to retrace. */
const MAX_SUSPECTS = 4;
/** Ledger operations that are not individual transactions, so that retracing them shows nothing. */
const SUMMARIES: readonly string[] = ['progress', 'read', 'load', 'admin-check'];

/**
 * The operations that caused an invalid verdict, if they are known. A transaction named by an
 * invariant has not completed, so it gets a placeholder operation.
 */
export function suspectsOf({ checks, keyOperations, summary }: RunReport): Op[] {
  if (summary.verdict !== 'invalid') return [];
  const { check, cause } = compose(checks);
  const { atUs = 0 } = checks.find(({ name }) => name === check) ?? {};
  if (cause.startsWith('txn.') || check === 'truth.order') {
    const named = new Set([...cause.matchAll(/\btransaction (\d+)/g)].map(([, ts]) => Number(ts)));
    return [...named].map((startTs) => ({
      index: -1,
      process: -1,
      f: 'transaction',
      value: null,
      outcome: 'info',
      startTs,
      invokedAtUs: Math.max(0, virtualUs(startTs) - SECOND_US),
      completedAtUs: atUs,
    }));
  }
  const relevant = keyOperations.filter(({ op, why }) => {
    return why === check && !(summary.case === 'ledger' && SUMMARIES.includes(op.f));
  });
  return relevant.slice(0, MAX_SUSPECTS).map(({ op }) => op);
}

/** The operations and the statement to retrace in a run. */
export interface RetraceRequest {
  readonly options: RunOptions;
  readonly kind: CaseKind;
  readonly ops: readonly Op[];
  /** A statement to run EXPLAIN for. */
  readonly statement?: Pick<WorstStatement, 'node' | 'sql' | 'beganUs' | 'endedUs'> | undefined;
  /** Whether the time budget is used up. */
  stopping(): boolean;
}

/**
 * Replays a run up to the end of some operations, and records the traffic between clients, TiDB
 * nodes and stores. The replay is deterministic, so runs that pass never pay for this recording.
 * Returns undefined if it was stopped.
 */
export async function retrace(
  { options, kind, ops, statement, stopping }: RetraceRequest,
  drain: () => Promise<void>,
): Promise<Retraced | undefined> {
  const { beganUs = Number.POSITIVE_INFINITY, endedUs = 0 } = statement ?? {};
  const fromUs = Math.min(beganUs, ...ops.map(({ invokedAtUs }) => invokedAtUs));
  const untilUs = Math.max(endedUs, ...ops.map(({ completedAtUs }) => completedAtUs));
  const { cluster, ...input } = assemble(options, { ...UNWATCHED, stopping }, drain, kind);
  const served: Served[] = [];
  cluster.onServed(fromUs, (one) => served.push(one));
  const statements: RecordedStatement[] = [];
  const source = recordingSource(cluster, (one) => {
    if (one.atUs >= fromUs) statements.push(one);
  });
  await simulate({ ...input, cluster, source, haltUs: untilUs + AFTER_US }).catch((error) => {
    if (!(error instanceof Halted)) throw error;
  });
  if (stopping()) return undefined;
  const tidb = cluster.nodes().filter(({ kind: node }) => node === 'tidb');
  const servers = tidb.map(({ name }) => name);
  const steps = composeSteps({ ops, statements, served, truth: cluster.truth, servers });
  const plan =
    statement && (await explain(cluster, servers.indexOf(statement.node), statement.sql));
  cluster.stop();
  return plan === undefined ? steps : { ...steps, plan };
}

/** Runs EXPLAIN on the cluster in its failed state; undefined if that fails or times out. */
async function explain(cluster: SimulatedCluster, server: number, sql: string) {
  let plan: Retraced['plan'];
  const runExplain = async (session: Session): Promise<void> => {
    const { columns, rows } = await session.execute(`EXPLAIN ${sql}`);
    plan = { columns, rows: rows.map((row) => row.map(String)) };
  };
  const pending = cluster.source.connect(server).then(runExplain);
  pending.catch(() => {});
  const untilUs = cluster.nowUs() + EXPLAIN_TIMEOUT_US;
  while (plan === undefined && cluster.nowUs() < untilUs) {
    // The cluster has already failed, so further invariant violations are ignored.
    await cluster.advanceTo(cluster.nowUs() + STEP_US).catch(() => {});
  }
  return plan;
}

/** Wraps the cluster's sessions so that each statement is recorded when it completes. */
function recordingSource(
  cluster: SimulatedCluster,
  record: (one: RecordedStatement) => void,
): SessionSource {
  const wrap = (session: Session, server: number): Session => {
    const wrapped = new WrappedSession(session);
    wrapped.execute = (sql, params = []) => {
      const atUs = cluster.nowUs();
      const ended = (end: QueryResult | Error): void => {
        const { transaction, snapshot } = session;
        record({
          session,
          server,
          atUs,
          untilUs: cluster.nowUs(),
          sql,
          end,
          transaction,
          snapshot,
        });
      };
      const response = session.execute(sql, params);
      response.then(ended, ended);
      return response;
    };
    return wrapped;
  };
  return {
    get nodeCount() {
      return cluster.source.nodeCount;
    },
    connect: (node = 0) => cluster.source.connect(node).then((session) => wrap(session, node)),
  };
}
