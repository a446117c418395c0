import type { Leadership, LeaderTerm, TimestampRun } from '../../cluster/inspect/leadership.ts';
import type { LeaderPeriod, Scene, SceneStep } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import type { Violation } from './violation.ts';

/** Label for a period of PD leadership, which has no Raft term here. */
const PD_LEADER = 'leader';
/** Maximum number of events shown. */
const STEPS = 12;

/** The region that a violated invariant names; 0 for none. */
export function regionOf({ message }: Violation): number {
  return Number(/\bregion (\d+)/.exec(message)?.[1] ?? 0);
}

/**
 * The leader history up to the violation of a region or PD invariant. Undefined for other
 * invariants; those about transactions are retraced statement by statement instead.
 */
export function composeScene(violation: Violation, leadership: Leadership): Scene | undefined {
  const { leaders, borders, leases, issues } = leadership;
  const { atUs, rule } = violation;
  if (rule.startsWith('txn.')) return undefined;
  if (/^(pd|tso)\./.test(rule)) {
    const reigns = leases.map((lease) => periodOf(lease, atUs, PD_LEADER));
    return sceneOf('PD', reigns, issues.map(issued));
  }
  if (leaders.length === 0) return undefined;
  const subject = `region ${regionOf(violation)}`;
  const changes = borders.map((change) => ({
    atUs: change.atUs,
    node: '',
    text: `${subject} has ${change.text}`,
  }));
  const reigns = leaders.map((leader) => periodOf(leader, atUs, `term ${leader.term}`));
  return sceneOf(subject, reigns, changes);
}

function sceneOf(subject: string, reigns: LeaderPeriod[], others: SceneStep[]): Scene {
  const elections = reigns.map(({ node, fromUs: atUs, label }) => {
    const term = label === PD_LEADER ? '' : ` in ${label}`;
    return { node, atUs, text: `became leader of ${subject}${term}` };
  });
  const steps = [...elections, ...others].sort((a, b) => a.atUs - b.atUs).slice(-STEPS);
  return { title: `Leader history of ${subject}`, reigns, steps };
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
