import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import type { PlannedFault } from '../../nemesis/fault.ts';
import type { Plan } from '../../nemesis/plan.ts';
import { type Experiment, experimentFor, span } from '../../runner/target/kubernetes/experiment.ts';
import type { OperatedCluster } from '../../runner/target/kubernetes/operators.ts';

/** The field of a template that holds an experiment of that kind. */
const FIELDS: Readonly<Record<Experiment['kind'], string>> = {
  PodChaos: 'podChaos',
  NetworkChaos: 'networkChaos',
  TimeChaos: 'timeChaos',
  IOChaos: 'ioChaos',
};

/**
 * A plan as a Workflow of Chaos Mesh, for a cluster that TiDB Operator runs: all faults are
 * branches of one parallel template, and each waits for its time, strikes, and ends by deadline.
 * Beside it, the faults that Chaos Mesh has no word for, with the reason.
 */
export function toChaosMesh({ faults }: Plan, where: OperatedCluster) {
  const unsupported = new Set<string>();
  const branches = withoutTouchingKills(faults).flatMap((planned, index) => {
    const experiment = experimentFor(planned, where);
    if (typeof experiment !== 'string') return [branch(planned, index, experiment)];
    unsupported.add(`${planned.fault} ${planned.target}: ${experiment}`);
    return [];
  });
  const entry = {
    name: 'plan',
    templateType: 'Parallel',
    deadline: span(Math.max(0, ...faults.map(({ untilUs }) => untilUs)) + MARGIN_US),
    children: branches.map(([{ name }]) => name),
  };
  const spec = { entry: entry.name, templates: [entry, ...branches.flat()] };
  // A Workflow that exists is not run again: another plan needs another name.
  const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 8);
  const workflow = {
    apiVersion: 'chaos-mesh.org/v1alpha1',
    kind: 'Workflow',
    metadata: { name: `wavetank-plan-${digest}`, namespace: where.namespace },
    spec,
  };
  const yaml = stringify(workflow, { aliasDuplicateObjects: false });
  return { yaml, unsupported: [...unsupported] };
}

/** The last fault has so long to be healed before the whole Workflow ends. */
const MARGIN_US = 60_000_000;

/** Time that a pod has between two kills to get its own image back. */
const RECOVERY_US = 10_000_000;

/**
 * Kills of one pod that touch or overlap become one: the second would take the pause image, which
 * the first has put there, for the pod's own, and leave it.
 */
function withoutTouchingKills(faults: readonly PlannedFault[]): PlannedFault[] {
  const kept: PlannedFault[] = [];
  const latest = new Map<string, number>();
  for (const fault of faults.toSorted((a, b) => a.atUs - b.atUs)) {
    const place = fault.fault === 'kill' ? latest.get(fault.target) : undefined;
    const before = kept[place ?? -1];
    if (before !== undefined && fault.atUs < before.untilUs + RECOVERY_US) {
      const untilUs = Math.max(before.untilUs, fault.untilUs);
      kept[place as number] = { ...before, untilUs };
    } else {
      if (fault.fault === 'kill') latest.set(fault.target, kept.length);
      kept.push(fault);
    }
  }
  return kept;
}

/** Waits, then strikes. */
function branch({ fault, atUs, untilUs }: PlannedFault, index: number, { kind, spec }: Experiment) {
  const name = `fault-${index + 1}`;
  const [wait, strike] = [`${name}-wait`, `${name}-${fault.replaceAll('_', '-')}`];
  return [
    { name, templateType: 'Serial', deadline: span(untilUs + MARGIN_US), children: [wait, strike] },
    { name: wait, templateType: 'Suspend', deadline: span(Math.max(atUs, 1000)) },
    { name: strike, templateType: kind, deadline: span(untilUs - atUs), [FIELDS[kind]]: spec },
  ] as const;
}
