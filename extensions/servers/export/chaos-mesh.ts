import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import {
  CHAOS_API,
  type Experiment,
  experimentFor,
  goDuration,
  podFailure,
} from '../start/kubernetes/experiment.ts';
import type { OperatedCluster } from '../start/kubernetes/operators.ts';
import type { OmittedFault } from './omitted-faults.ts';

/** The field of a template that holds an experiment of that kind. */
const FIELDS: Readonly<Record<Experiment['kind'], string>> = {
  PodChaos: 'podChaos',
  NetworkChaos: 'networkChaos',
  TimeChaos: 'timeChaos',
  IOChaos: 'ioChaos',
};

/** Time for the last fault to be healed before the Workflow ends. */
const MARGIN_US = 60_000_000;
/** Time for a pod to get its own image back between two kills. */
const RECOVERY_US = 10_000_000;
/** Time for Chaos Mesh to kill a container. It counts deadlines in whole seconds. */
const KILL_US = 2_000_000;

/**
 * Converts a plan to a Chaos Mesh Workflow for a cluster of TiDB Operator. Each fault is a branch
 * of one parallel template: it waits for its start, is injected, and ends at its deadline. Also
 * returns the faults that Chaos Mesh does not support, with the reason.
 */
export function toChaosMesh({ faults }: FaultPlan, cluster: OperatedCluster) {
  const unsupported: OmittedFault[] = [];
  // Before kills are merged, or an unsupported one would take its neighbour with it.
  const exported = faults.filter((planned) => {
    const reason = experimentFor(planned, cluster);
    if (typeof reason === 'string') unsupported.push({ ...planned, reason });
    return typeof reason !== 'string';
  });
  const branches = mergeAdjacentKills(exported).map((planned, index) =>
    branch(planned, index, experimentFor(planned, cluster) as Experiment, cluster),
  );
  const entry = {
    name: 'plan',
    templateType: 'Parallel',
    deadline: goDuration(Math.max(0, ...faults.map(({ untilUs }) => untilUs)) + MARGIN_US),
    children: branches.map(([{ name }]) => name),
  };
  const spec = { entry: entry.name, templates: [entry, ...branches.flat()] };
  // An existing Workflow is not run again, so another plan needs another name.
  const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 8);
  const workflow = {
    apiVersion: CHAOS_API,
    kind: 'Workflow',
    metadata: { name: `wavetank-plan-${digest}`, namespace: cluster.namespace },
    spec,
  };
  const yaml = stringify(workflow, { aliasDuplicateObjects: false });
  return { yaml, exported, unsupported };
}

/**
 * Merges kills of one pod that overlap or nearly do. The second would take the pause image of the
 * first for the pod's own, and leave it there.
 */
function mergeAdjacentKills(faults: readonly PlannedFault[]): PlannedFault[] {
  const merged: PlannedFault[] = [];
  const lastKills = new Map<string, number>();
  for (const fault of faults.toSorted((a, b) => a.atUs - b.atUs)) {
    const index = fault.fault === 'kill' ? lastKills.get(fault.target) : undefined;
    const previous = merged[index ?? -1];
    if (previous !== undefined && fault.atUs < previous.untilUs + RECOVERY_US) {
      const untilUs = Math.max(previous.untilUs, fault.untilUs);
      merged[index as number] = { ...previous, untilUs };
    } else {
      if (fault.fault === 'kill') lastKills.set(fault.target, merged.length);
      merged.push(fault);
    }
  }
  return merged;
}

/** The templates of one fault: the sequence, then its steps. */
function branch(
  { fault, target, atUs, untilUs }: PlannedFault,
  index: number,
  experiment: Experiment,
  cluster: OperatedCluster,
) {
  const name = `fault-${index + 1}`;
  const step = (suffix: string, { kind, spec }: Experiment, lengthUs: number) => ({
    name: `${name}-${suffix}`,
    templateType: kind,
    deadline: goDuration(lengthUs),
    [FIELDS[kind]]: spec,
  });
  const lengthUs = untilUs - atUs;
  const isKill = fault === 'kill';
  const steps = [
    { name: `${name}-wait`, templateType: 'Suspend', deadline: goDuration(Math.max(atUs, 1000)) },
    step(fault.replaceAll('_', '-'), experiment, isKill ? KILL_US : lengthUs),
  ];
  // The kubelet restarts a killed container at once.
  if (isKill && lengthUs > KILL_US && cluster.operator === 'v1') {
    steps.push(step('stay-down', podFailure(target, cluster), lengthUs - KILL_US));
  }
  const children = steps.map((each) => each.name);
  const deadline = goDuration(untilUs + MARGIN_US);
  return [{ name, templateType: 'Serial', deadline, children }, ...steps] as const;
}
