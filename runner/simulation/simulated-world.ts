import type { Auditing, Inspection } from '../../cluster/surface.ts';
import { type FaultHost, simulatedSite } from '../../nemesis/inject/index.ts';
import type { InstanceSurface } from '../../nemesis/inject/instance-faults.ts';
import type { World } from '../phases/world.ts';

/** The parts of `PhasesInput` that a simulated cluster provides. */
export function simulated<C extends World & Inspection & Auditing & FaultHost>(
  cluster: C,
  instances?: readonly InstanceSurface[],
) {
  const auditing = instances === undefined ? cluster : undefined;
  return { cluster, inspection: cluster, auditing, faults: simulatedSite(cluster, instances) };
}
