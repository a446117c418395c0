import { clockMs } from '../../base/virtual-time.ts';
import { type CheckResult, decidingCheck } from '../../checker/checker.ts';
import type { LeaderTerm, TimestampRun } from '../../cluster/inspect/leadership.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { LeaderPeriod, Scene, SceneStep } from '../../reports/model/run-report.ts';
import { checksOfWorstFailure } from '../phases/worst-failure.ts';

/** Label for a period of PD leadership, which has no Raft term here. */
const PD_LEADER = 'leader';
/** Maximum number of events shown. */
const STEPS = 12;

/** The leader history up to a violation in PD, Raft or a region; undefined for any other. */
export function composeScene(
  checks: readonly CheckResult[],
  cluster: Pick<SimulatedCluster, 'leadership'>,
): Scene | undefined {
  const { evidence, atUs } = decidingCheck(checksOfWorstFailure(checks)) ?? {};
  if (evidence === undefined || atUs === undefined) return undefined;
  const { component, region = 0 } = evidence;
  const { leaders, borders, leases, issues } = cluster.leadership(region);
  if (component === 'pd') {
    const periods = leases.map((lease) => periodOf(lease, atUs, PD_LEADER));
    return sceneOf('PD', periods, issues.map(issued));
  }
  if ((component !== 'raft' && component !== 'region') || leaders.length === 0) return undefined;
  const subject = `region ${region}`;
  const changes = borders.map((change) => ({
    atUs: change.atUs,
    node: '',
    text: `${subject} has ${change.text}`,
  }));
  const periods = leaders.map((leader) => periodOf(leader, atUs, `term ${leader.term}`));
  return sceneOf(subject, periods, changes);
}

function sceneOf(subject: string, periods: LeaderPeriod[], others: SceneStep[]): Scene {
  const elections = periods.map(({ node, fromUs: atUs, label }) => {
    const term = label === PD_LEADER ? '' : ` in ${label}`;
    return { node, atUs, text: `became leader of ${subject}${term}` };
  });
  const steps = [...elections, ...others].sort((a, b) => a.atUs - b.atUs).slice(-STEPS);
  return { title: `Leader history of ${subject}`, reigns: periods, steps };
}

function periodOf(
  { node, fromUs, untilUs }: LeaderTerm,
  endUs: number,
  label: string,
): LeaderPeriod {
  return { node, fromUs, untilUs: Math.min(untilUs, endUs), label };
}

function issued({ node, fromUs, firstUs, lastUs }: TimestampRun): SceneStep {
  const times = firstUs === lastUs ? clockMs(firstUs) : `${clockMs(firstUs)} to ${clockMs(lastUs)}`;
  return { node, atUs: fromUs, text: `issued timestamps for ${times}` };
}
