import type { Leadership, LeaderTerm, TimestampRun } from '../../cluster/inspect/leadership.ts';
import type { Scene, SceneReign, SceneStep } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import type { Violation } from './violation.ts';

/** Label of a reign of PD's leader, which has no term. */
const LEADS = 'leads';
/** Steps shown at most. */
const STEPS = 12;

/** The region that a violated invariant names; 0 for none. */
export function regionOf({ message }: Violation): number {
  return Number(/\bregion (\d+)/.exec(message)?.[1] ?? 0);
}

/**
 * The leaders until an invariant about a region or PD was violated; undefined for any other, such
 * as those about transactions, which are told step by step.
 */
export function composeScene(violation: Violation, leadership: Leadership): Scene | undefined {
  const { leaders, borders, leases, issues } = leadership;
  const { atUs, rule } = violation;
  if (rule.startsWith('txn.')) return undefined;
  if (/^(pd|tso)\./.test(rule)) {
    const reigns = leases.map((lease) => reignOf(lease, atUs, LEADS));
    return sceneOf('PD', reigns, issues.map(issued));
  }
  if (leaders.length === 0) return undefined;
  const subject = `region ${regionOf(violation)}`;
  const changes = borders.map((change) => ({
    atUs: change.atUs,
    node: '',
    text: `${subject} has ${change.text}`,
  }));
  const reigns = leaders.map((reign) => reignOf(reign, atUs, `term ${reign.term}`));
  return sceneOf(subject, reigns, changes);
}

function sceneOf(subject: string, reigns: SceneReign[], others: SceneStep[]): Scene {
  const turns = reigns.map(({ node, fromUs: atUs, label }) => {
    const term = label === LEADS ? '' : ` in ${label}`;
    return { node, atUs, text: `became leader of ${subject}${term}` };
  });
  const steps = [...turns, ...others].sort((a, b) => a.atUs - b.atUs).slice(-STEPS);
  return { title: `Who led ${subject}`, reigns, steps };
}

function reignOf({ node, fromUs, untilUs }: LeaderTerm, endUs: number, label: string): SceneReign {
  return { node, fromUs, untilUs: Math.min(untilUs, endUs), label };
}

function issued({ node, fromUs, firstUs, lastUs }: TimestampRun): SceneStep {
  const times = firstUs === lastUs ? clockMs(firstUs) : `${clockMs(firstUs)} to ${clockMs(lastUs)}`;
  return { node, atUs: fromUs, text: `issued timestamps of ${times}` };
}
