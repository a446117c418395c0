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
import { composeSteps, type HeardStatement } from './compose-steps.ts';

/** A client is told of a commit before all stores are; µs. */
const AFTER_US = 200_000;
/** Time that a plan is waited for, and between two looks whether it is there; µs. */
const PATIENCE_US = SECOND_US;
const STEP_US = 10_000;

/** Operations looked at closely, at most. */
const SUSPECTS = 4;
/** They say nothing about single transactions. */
const SUMMARIES: readonly string[] = ['progress', 'read', 'load', 'admin-check'];

/**
 * The operations that decide the verdict of a run, if it is known which. A transaction that an
 * assertion names stands for its own, which has not ended.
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
  const told = keyOperations.filter(({ op, why }) => {
    return why === check && !(summary.case === 'ledger' && SUMMARIES.includes(op.f));
  });
  return told.slice(0, SUSPECTS).map(({ op }) => op);
}

/** Operations and a statement to look at closely, in a run that has them. */
export interface RetraceRequest {
  readonly options: RunOptions;
  readonly kind: CaseKind;
  readonly ops: readonly Op[];
  /** One whose plan is to be explained. */
  readonly statement?: Pick<WorstStatement, 'node' | 'sql' | 'beganUs' | 'endedUs'> | undefined;
  /** Whether it has taken too long. */
  stopping(): boolean;
}

/**
 * Runs a run again up to the end of some operations, and listens to what passes meanwhile between
 * clients, TiDB nodes and stores. The trace is the same, so a run need not record any of this
 * before it is known to have failed. Undefined if it was stopped.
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
  const statements: HeardStatement[] = [];
  const source = overheard(cluster, (one) => {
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

/** EXPLAIN of a statement on the cluster as the failure left it; undefined if it has no answer. */
async function explain(cluster: SimulatedCluster, server: number, sql: string) {
  let plan: Retraced['plan'];
  const ask = async (session: Session): Promise<void> => {
    const { columns, rows } = await session.execute(`EXPLAIN ${sql}`);
    plan = { columns, rows: rows.map((row) => row.map(String)) };
  };
  const asked = cluster.source.connect(server).then(ask);
  asked.catch(() => {});
  const untilUs = cluster.nowUs() + PATIENCE_US;
  while (plan === undefined && cluster.nowUs() < untilUs) {
    // Later violations of a wrecked cluster are no findings.
    await cluster.advanceTo(cluster.nowUs() + STEP_US).catch(() => {});
  }
  return plan;
}

/** The cluster's sessions, whose statements are told when they have ended. */
function overheard(cluster: SimulatedCluster, tell: (one: HeardStatement) => void): SessionSource {
  const listenTo = (session: Session, server: number): Session => {
    const heard = new WrappedSession(session);
    heard.execute = (sql, params = []) => {
      const atUs = cluster.nowUs();
      const ended = (end: QueryResult | Error): void => {
        const { transaction, snapshot } = session;
        tell({ session, server, atUs, untilUs: cluster.nowUs(), sql, end, transaction, snapshot });
      };
      const answer = session.execute(sql, params);
      answer.then(ended, ended);
      return answer;
    };
    return heard;
  };
  return {
    get nodeCount() {
      return cluster.source.nodeCount;
    },
    connect: (node = 0) => cluster.source.connect(node).then((session) => listenTo(session, node)),
  };
}
