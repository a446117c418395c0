import type { PlannedFault } from '../../nemesis/fault.ts';
import type { Topology } from '../../nemesis/targets.ts';
import { realTarget, withNodesOf } from '../servers/real-target.ts';
import { TIDB_ONLY } from '../servers/server-info.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { type RunOptions, resolveOptions, settingsFor } from '../settings/options.ts';
import { CLUSTER_SETTINGS, COMMIT_SETTINGS, MEMORY_SETTINGS } from '../settings/setting-groups.ts';
import type { SettingName, Settings } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import type { Swarm } from './swarm.ts';

/** Generated settings that only limit the cost of a simulated run or select its isolation check. */
const SIMULATED: readonly SettingName[] = [
  'preset',
  'scaleDenominator',
  'transfersPerSecond',
  'intervalUs',
  'readLock',
  ...MEMORY_SETTINGS,
  // A plan names the nodes, and real servers have limits and a version of their own.
  ...CLUSTER_SETTINGS.filter((name) => !COMMIT_SETTINGS.some((each) => each === name)),
  // The server's own version decides.
  'quotaProbe',
];

/** The options of a seed on real servers: its generated settings, minus the unsupported ones. */
export function onTarget(
  seed: string,
  generated: { readonly case: string; readonly settings: Settings },
  { pins, product }: Swarm,
): RunOptions {
  const without = [...SIMULATED, ...(product === 'TiDB' ? [] : TIDB_ONLY)];
  const settings = Object.entries(settingsFor(targetOf(pins), generated.settings)).filter(
    ([name]) => name in pins || !without.some((one) => one === name),
  );
  const options = resolveOptions(generated.case, Object.fromEntries(settings), () => seed);
  return withNodesOf(realTarget(options), options);
}

/** The nemeses that the target supports. */
export function possibleOn(options: RunOptions, nemeses: readonly string[]): string[] {
  const { topology } = options;
  if (topology === undefined) return [];
  const { problemWith } = realTarget(options);
  // On Kubernetes only pod kills always work; other faults depend on Chaos Mesh.
  const isSupported = (planned: PlannedFault): boolean =>
    problemWith ? problemWith(planned) === undefined : planned.fault === 'kill';
  return nemeses.filter((nemesis) => {
    const faults = sampleOf(nemesis, topology);
    return faults.length > 0 && faults.every(isSupported);
  });
}

/** Empty if the nemesis has no target among these nodes. */
function sampleOf(nemesis: string, topology: Topology): readonly PlannedFault[] {
  try {
    const settings = { nemeses: [nemesis], pd: topology.nodes.length };
    return decidePlan({ ...resolveOptions('ledger', settings, () => '1'), topology }).faults;
  } catch {
    return [];
  }
}
