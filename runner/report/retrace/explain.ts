import { SECOND_US } from '../../../base/time-units.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type { WorstStatement } from '../../../reports/model/memory-report.ts';
import type { Retraced } from '../../../reports/model/retraced.ts';

/** Timeout and polling interval; µs. */
const TIMEOUT_US = SECOND_US;
const STEP_US = 10_000;

/** Runs EXPLAIN on the cluster in its failed state; undefined if that fails or times out. */
export async function explain(
  cluster: SimulatedCluster,
  { node, sql }: Pick<WorstStatement, 'node' | 'sql'>,
): Promise<Retraced['plan']> {
  let plan: Retraced['plan'];
  const runExplain = async (session: Session): Promise<void> => {
    const { columns, rows } = await session.execute(`EXPLAIN ${sql}`);
    plan = { columns, rows: rows.map((row) => row.map(String)) };
  };
  const servers = cluster.nodes().filter(({ kind }) => kind === 'tidb');
  const server = servers.findIndex(({ name }) => name === node);
  const pending = cluster.source.connect(server).then(runExplain);
  pending.catch(() => {});
  const untilUs = cluster.nowUs() + TIMEOUT_US;
  while (plan === undefined && cluster.nowUs() < untilUs) {
    // The cluster has already failed, so further invariant violations are ignored.
    await cluster.advanceTo(cluster.nowUs() + STEP_US).catch(() => {});
  }
  return plan;
}
