import type { PlannedFault } from '../../../nemesis/fault.ts';
import { COMPONENTS, type OperatedCluster } from './operators.ts';

type Spec = Readonly<Record<string, unknown>>;

/** One fault in the words of Chaos Mesh: an object of its own, or a step of a Workflow. */
export interface Experiment {
  readonly kind: 'PodChaos' | 'NetworkChaos' | 'TimeChaos' | 'IOChaos';
  readonly spec: Spec;
}

const BY_PD = 'PD does it: use pd-ctl';
const REASONS: Readonly<Record<string, string>> = {
  reset: 'it breaks no single calls: use loss',
  power_cut: 'writes handed to the kernel survive there: use kill',
  pause: 'it stops pods, it does not pause them: use kill',
  bridge: 'it has no such partition: use two partitions',
  clog: 'it drops packets, it does not hold them: use loss or delay',
  reorder: 'it reorders only what it delays: use delay',
  strobe: 'it sets a clock once: use skew',
  slow_disk: 'it adds a delay, it does not multiply one: use stall_disk',
  scheduler: BY_PD,
  region_operation: BY_PD,
  scale_out: 'TiDB Operator does it: change the replicas of the cluster',
};

/** Where each component keeps its data, as TiDB Operator mounts it. */
const VOLUMES: Readonly<Record<string, string>> = { tikv: '/var/lib/tikv', pd: '/var/lib/pd' };

/** The experiment that injects the same fault; or why Chaos Mesh has none. */
export function experimentFor(planned: PlannedFault, where: OperatedCluster): Experiment | string {
  const { after, fault, target, parameters } = planned;
  if (after !== undefined) return 'it waits for no event: leave out after';
  if (target.startsWith('pd-') && !/^pd-\d/.test(target)) {
    return `it does not know who is ${target}: name a member, such as pd-0`;
  }
  const whom = { mode: 'all', selector: selectorOf(target, where) };
  // The first container of a TiDB pod is the one that prints its slow log.
  const container = { containerNames: [target.replace(/-\d.*$/, '')] };
  const network = (action: string, detail: Spec): Experiment => ({
    kind: 'NetworkChaos',
    spec: { action, ...whom, direction: 'to', ...detail },
  });
  const { percent, correlation, latencyUs, jitterUs, offsetUs } = parameters;
  switch (fault) {
    case 'kill':
      return { kind: 'PodChaos', spec: { action: 'pod-failure', ...whom } };
    case 'partition':
      return network('partition', otherSide(planned, where));
    case 'loss':
    case 'corrupt':
    case 'duplicate': {
      const share = { [fault]: String(percent), correlation: String(correlation) };
      return network(fault, { [fault]: share });
    }
    case 'delay': {
      const late = { latency: span(Number(latencyUs)), jitter: span(Number(jitterUs)) };
      return network(fault, { delay: { ...late, correlation: String(correlation) } });
    }
    case 'skew': {
      const timeOffset = span(Number(offsetUs));
      return { kind: 'TimeChaos', spec: { ...whom, ...container, timeOffset } };
    }
    case 'stall_disk': {
      // Every call waits until the fault is over.
      const delay = span(planned.untilUs - planned.atUs);
      const stalled = { volumePath: VOLUMES[target.replace(/-\d+$/, '')], delay, percent: 100 };
      return { kind: 'IOChaos', spec: { action: 'latency', ...whom, ...container, ...stalled } };
    }
    default:
      return REASONS[fault] ?? 'it has nothing of the kind';
  }
}

/** From whom a node is cut off: from those named, or from the rest of the cluster. */
function otherSide({ target, parameters }: PlannedFault, where: OperatedCluster): Spec {
  const { direction, from } = parameters;
  const others =
    from === undefined ? selectorOf(target, where, 'NotIn') : selectorOf(String(from), where);
  const ways: Readonly<Record<string, string>> = { in: 'from', out: 'to', both: 'both' };
  return { direction: ways[String(direction)], target: { mode: 'all', selector: others } };
}

/** Nodes of the cluster: those named, or all others. */
function selectorOf(nodes: string, where: OperatedCluster, operator: 'In' | 'NotIn' = 'In'): Spec {
  const { namespace, cluster, labels, memberOf } = where;
  return {
    namespaces: [namespace],
    labelSelectors: { [labels.cluster]: cluster },
    expressionSelectors: [
      // Pods without a label are not in any list of its values.
      { key: labels.component, operator: 'In', values: Object.keys(COMPONENTS) },
      { key: labels.member, operator, values: nodes.split(',').map(memberOf) },
    ],
  };
}

/** A length of time as Go reads it. */
export function span(us: number): string {
  return `${us / 1000}ms`;
}
