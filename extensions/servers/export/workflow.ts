/**
 * Lays faults out as Chaos Mesh Workflows. Each fault is a branch that waits for its start, is
 * injected, and ends at its deadline.
 */
import { createHash } from 'node:crypto';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import {
  CHAOS_API,
  type Experiment,
  experimentFor,
  goDuration,
  podFailure,
} from '../start/kubernetes/experiment.ts';
import type { OperatedCluster } from '../start/kubernetes/operators.ts';

/** The field of a template that holds an experiment of that kind. */
const FIELDS: Readonly<Record<Experiment['kind'], string>> = {
  PodChaos: 'podChaos',
  NetworkChaos: 'networkChaos',
  TimeChaos: 'timeChaos',
  IOChaos: 'ioChaos',
};

/** Time for the last fault to be healed before the Workflow ends. */
const MARGIN_US = 60_000_000;
/** Time for Chaos Mesh to kill a container. It counts deadlines in whole seconds. */
const KILL_US = 2_000_000;
/** etcd refuses a request above 1.5 MiB, and the API server adds fields of its own. */
const MAX_WORKFLOW_BYTES = 2 ** 20;
/**
 * A wait begins only when Chaos Mesh has created its node, and the controller sends 30 requests a
 * second, with bursts of 50. Hundreds of branches that start together would therefore be late.
 * Source: Chaos Mesh `pkg/workflow/controllers/new_node.go` and `pkg/config/controller.go`.
 */
const MAX_BRANCHES = 8;

interface Template {
  readonly name: string;
  readonly templateType: string;
  readonly deadline: string;
  readonly children?: readonly string[];
}

/** A template, followed by all the templates below it. */
type Branch = readonly [Template, ...Template[]];

interface NumberedFault extends PlannedFault {
  readonly number: number;
}

/**
 * A plan that is too large for one Workflow gets several, whose times all count from their creation.
 *
 * @param faults in the order of their start
 */
export function workflowsFor(faults: readonly PlannedFault[], cluster: OperatedCluster): object[] {
  const numbered = faults.map((fault, index) => ({ ...fault, number: index + 1 }));
  const fitted = (part: readonly NumberedFault[]): object[] => {
    const workflow = workflowOf(part, cluster);
    const excess = JSON.stringify(workflow).length / MAX_WORKFLOW_BYTES;
    if (excess <= 1 || part.length === 1) return [workflow];
    return slices(part, Math.ceil(excess)).flatMap(fitted);
  };
  return fitted(numbered);
}

function workflowOf(faults: readonly NumberedFault[], cluster: OperatedCluster): object {
  // A long Workflow starts with a single branch, since several Workflows may start together.
  const groups = faults.length > MAX_BRANCHES ? [faults] : slices(faults, MAX_BRANCHES);
  const branches = groups.map((group) => branchOf(group, 0, cluster));
  const spec = { entry: 'plan', templates: parent('plan', 'Parallel', endOf(faults), branches) };
  // An existing Workflow is not run again, so another plan needs another name.
  const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 8);
  const metadata = { name: `wavetank-plan-${digest}`, namespace: cluster.namespace };
  return { apiVersion: CHAOS_API, kind: 'Workflow', metadata, spec };
}

/**
 * Waits for the first of the faults. It then injects that fault if there is no other, or else starts
 * a branch for each slice of the faults.
 *
 * @param fromUs the time of the plan at which this branch starts
 */
function branchOf(
  faults: readonly NumberedFault[],
  fromUs: number,
  cluster: OperatedCluster,
): Branch {
  const first = faults[0] as NumberedFault;
  const isSingle = faults.length === 1;
  const name = isSingle
    ? `fault-${first.number}`
    : `faults-${first.number}-${faults.at(-1)?.number}`;
  const deadline = goDuration(Math.max(first.atUs - fromUs, 1000));
  const steps: Branch[] = [[{ name: `${name}-wait`, templateType: 'Suspend', deadline }]];
  if (isSingle) steps.push(...injectionOf(first, name, cluster));
  else {
    const below = slices(faults, MAX_BRANCHES).map((slice) => branchOf(slice, first.atUs, cluster));
    steps.push(parent(`${name}-all`, 'Parallel', endOf(faults) - first.atUs, below));
  }
  return parent(name, 'Serial', endOf(faults) - fromUs, steps);
}

function injectionOf(planned: PlannedFault, name: string, cluster: OperatedCluster): Branch[] {
  const { fault, target, atUs, untilUs } = planned;
  const step = (suffix: string, { kind, spec }: Experiment, lengthUs: number): Branch => [
    {
      name: `${name}-${suffix}`,
      templateType: kind,
      deadline: goDuration(lengthUs),
      [FIELDS[kind]]: spec,
    },
  ];
  const experiment = experimentFor(planned, cluster) as Experiment;
  const lengthUs = untilUs - atUs;
  if (fault !== 'kill') return [step(fault.replaceAll('_', '-'), experiment, lengthUs)];
  const kill = step('kill', experiment, KILL_US);
  if (lengthUs <= KILL_US || cluster.operator !== 'v1') return [kill];
  // The kubelet restarts a killed container at once.
  return [kill, step('stay-down', podFailure(target, cluster), lengthUs - KILL_US)];
}

function parent(
  name: string,
  templateType: 'Serial' | 'Parallel',
  lengthUs: number,
  branches: readonly Branch[],
): Branch {
  const children = branches.map(([child]) => child.name);
  const deadline = goDuration(lengthUs + MARGIN_US);
  return [{ name, templateType, deadline, children }, ...branches.flat()];
}

function endOf(faults: readonly PlannedFault[]): number {
  return faults.reduce((latest, { untilUs }) => Math.max(latest, untilUs), 0);
}

/** Cuts a list into at most this many consecutive slices. */
function slices<T>(items: readonly T[], count: number): T[][] {
  const size = Math.ceil(items.length / count);
  const length = size === 0 ? 0 : Math.ceil(items.length / size);
  return Array.from({ length }, (_, i) => items.slice(i * size, (i + 1) * size));
}
