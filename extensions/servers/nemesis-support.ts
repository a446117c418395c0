import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { ANY_SIZE, nodesOfKind } from '../../nemesis/faults/targets.ts';
import { findNemesis } from '../../nemesis/index.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { type RunOptions, topologyFor } from '../../runner/settings/options.ts';
import { FAULT_SUPPORT, isSupportedBy, simulatedOnly } from './fault/fault-support.ts';
import { besidesSchema, type RealTarget } from './real-target.ts';

const NO_TARGET = 'it has no target among these servers';

/**
 * Why a nemesis does not run on real servers; undefined if it does. No server is asked.
 *
 * @param options with the nodes of the target
 */
export function nemesisProblem(
  name: string,
  { problemWith = besidesSchema(ANY_SIZE.nodes, onKubernetes) }: RealTarget,
  options: RunOptions,
): string | undefined {
  const { leastPd = 0 } = findNemesis(name) ?? {};
  if (nodesOfKind(topologyFor(options), 'pd').length < leastPd)
    return `it needs ${leastPd} PD members`;
  const { faults } = sampleOf(name, options);
  const refused = faults.find((fault) => problemWith(fault) !== undefined);
  if (refused === undefined) return faults.length > 0 ? undefined : NO_TARGET;
  return `${refused.fault}: ${problemWith(refused)}`;
}

function onKubernetes(planned: PlannedFault): string | undefined {
  const support = isSupportedBy('pd', planned.fault) || FAULT_SUPPORT[planned.fault].chaosMesh;
  return simulatedOnly(planned) ?? (support === true ? undefined : support);
}

/** A nemesis throws if it has no node to choose from. */
function sampleOf(name: string, options: RunOptions): FaultPlan {
  const { plan: _, ...generating } = options;
  try {
    return decidePlan({ ...generating, nemeses: [name], seed: '1', runTimeUs: DEFAULTS.runTimeUs });
  } catch {
    return { faults: [] };
  }
}
