import { stringify } from 'yaml';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import { experimentFor } from '../start/kubernetes/experiment.ts';
import type { OperatedCluster } from '../start/kubernetes/operators.ts';
import { aroundKills } from './around-kills.ts';
import type { OmittedFault } from './omitted-faults.ts';
import { workflowsFor } from './workflow.ts';

/**
 * Converts a plan to Chaos Mesh Workflows for a cluster of TiDB Operator. Also returns the faults
 * that Chaos Mesh does not support, with the reason.
 */
export function toChaosMesh({ faults }: FaultPlan, cluster: OperatedCluster) {
  const unsupported: OmittedFault[] = [];
  // This comes before kills are merged, or an unsupported kill would take its neighbour with it.
  const exported: PlannedFault[] = faults.filter((planned) => {
    const reason = experimentFor(planned, cluster);
    if (typeof reason === 'string') unsupported.push({ ...planned, reason });
    return typeof reason !== 'string';
  });
  const yaml = workflowsFor(aroundKills(exported, cluster), cluster)
    .map((workflow) => stringify(workflow, { aliasDuplicateObjects: false }))
    .join('---\n');
  return { yaml, exported, unsupported };
}
