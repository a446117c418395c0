import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { type FaultName, parametersOf } from '../../../../nemesis/faults/fault-kinds.ts';
import { isRole } from '../../../../nemesis/faults/targets.ts';
import { FAULT_SUPPORT, isSupportedBy, type SupportedBy } from '../../fault/fault-support.ts';
import { COMPONENTS, componentOf, type OperatedCluster, POD_LABELS } from './operators.ts';

type Spec = Readonly<Record<string, unknown>>;

export const CHAOS_API = 'chaos-mesh.org/v1alpha1';
export const CHAOS_KINDS = ['PodChaos', 'NetworkChaos', 'TimeChaos', 'IOChaos'] as const;

/** A fault as a Chaos Mesh experiment: an object of its own, or a step of a Workflow. */
export interface Experiment {
  readonly kind: (typeof CHAOS_KINDS)[number];
  readonly spec: Spec;
}

type Translation = (planned: PlannedFault, cluster: OperatedCluster) => Experiment;

/** Where TiDB Operator mounts the data of each component. */
const VOLUMES: Readonly<Record<string, string>> = { tikv: '/var/lib/tikv', pd: '/var/lib/pd' };

const TRANSLATIONS: Readonly<Record<SupportedBy<'chaosMesh'>, Translation>> = {
  // SIGKILL. The action pod-failure only swaps the image, so the kubelet stops the server
  // gracefully.
  kill: ({ target }, cluster) => ({
    kind: 'PodChaos',
    spec: { action: 'container-kill', ...serverOf(target, cluster) },
  }),
  partition: (planned, cluster) => network(planned, cluster, otherSide(planned, cluster)),
  loss: packetFault,
  corrupt: packetFault,
  duplicate: packetFault,
  delay(planned, cluster) {
    const { latencyUs, jitterUs, correlation } = parametersOf(planned);
    const delay = {
      latency: goDuration(Number(latencyUs)),
      jitter: goDuration(Number(jitterUs)),
      correlation: String(correlation),
    };
    return network(planned, cluster, { delay });
  },
  skew: ({ target, parameters: { offsetUs } }, cluster) => ({
    kind: 'TimeChaos',
    spec: { ...serverOf(target, cluster), timeOffset: goDuration(Number(offsetUs)) },
  }),
  stall_disk: ({ target, atUs, untilUs }, cluster) => ({
    kind: 'IOChaos',
    spec: {
      action: 'latency',
      ...serverOf(target, cluster),
      volumePath: VOLUMES[componentOf(target)],
      // Every call waits until the fault is over.
      delay: goDuration(untilUs - atUs),
      percent: 100,
    },
  }),
};

/** The experiment that injects a fault, or the reason why Chaos Mesh has none. */
export function experimentFor(
  planned: PlannedFault,
  cluster: OperatedCluster,
): Experiment | string {
  const { after, fault, target, parameters } = planned;
  if (after !== undefined) return 'it cannot wait for an event: remove "after" from the plan';
  const { from = '' } = parameters;
  const role = `${target},${from}`.split(',').find(isRole);
  if (role !== undefined) return `it cannot find the ${role}: name a member, such as pd-0`;
  if (!isSupportedBy('chaosMesh', fault)) return FAULT_SUPPORT[fault].chaosMesh;
  return TRANSLATIONS[fault](planned, cluster);
}

/**
 * Whether the experiment ends with the process of its server. Chaos Mesh injects an experiment once,
 * and goes on reporting it as injected. Source: `controllers/common/records/controller.go`.
 */
export function livesInProcess(fault: FaultName): boolean {
  return fault === 'skew' || fault === 'stall_disk';
}

/** Keeps a pod down by swapping its image. TiDB Operator v2 reverts that. */
export function podFailure(node: string, cluster: OperatedCluster): Experiment {
  return { kind: 'PodChaos', spec: { action: 'pod-failure', ...podsOf(node, cluster) } };
}

function packetFault(planned: PlannedFault, cluster: OperatedCluster): Experiment {
  const { fault } = planned;
  const { percent, correlation } = parametersOf(planned);
  const share = { [fault]: String(percent), correlation: String(correlation) };
  return network(planned, cluster, { [fault]: share });
}

function network(planned: PlannedFault, cluster: OperatedCluster, details: Spec) {
  const { fault, target } = planned;
  const { from } = planned.parameters;
  const links =
    from === undefined
      ? { direction: 'to' }
      : { direction: 'both', target: podsOf(String(from), cluster) };
  const spec = { action: fault, ...podsOf(target, cluster), ...links, ...details };
  return { kind: 'NetworkChaos', spec } as const;
}

/** The other side of a partition: the nodes named in `from`, or the rest of the cluster. */
function otherSide({ target, parameters }: PlannedFault, cluster: OperatedCluster): Spec {
  const { direction = 'both', from } = parameters;
  const others =
    from === undefined ? podsOf(target, cluster, 'NotIn') : podsOf(String(from), cluster);
  const directions: Readonly<Record<string, string>> = { in: 'from', out: 'to', both: 'both' };
  return { direction: directions[String(direction)], target: others };
}

/** The container has to be named: the first one in a TiDB pod only prints the slow log. */
function serverOf(node: string, cluster: OperatedCluster): Spec {
  return { ...podsOf(node, cluster), containerNames: [componentOf(node)] };
}

/** Selects the pods of the named nodes, or those of all other nodes. */
function podsOf(nodes: string, where: OperatedCluster, operator: 'In' | 'NotIn' = 'In'): Spec {
  const { namespace, cluster, memberOf } = where;
  const labels = POD_LABELS[where.operator];
  const selector = {
    namespaces: [namespace],
    labelSelectors: { [labels.cluster]: cluster },
    expressionSelectors: [
      // NotIn alone would also match pods without the label, such as those of the monitor.
      { key: labels.component, operator: 'In', values: Object.keys(COMPONENTS) },
      { key: labels.member, operator, values: nodes.split(',').map(memberOf) },
    ],
  };
  return { mode: 'all', selector };
}

/** A duration as Go parses it. */
export function goDuration(us: number): string {
  return `${us / 1000}ms`;
}
