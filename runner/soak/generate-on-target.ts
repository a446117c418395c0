import { UsageError } from '../../base/usage-error.ts';
import type { FaultPlan } from '../../nemesis/plan.ts';
import type { Topology } from '../../nemesis/targets.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { type RunOptions, resolveOptions, settingsFor } from '../settings/options.ts';
import type { SettingName, Settings } from '../settings/settings.ts';
import { TIDB_ONLY } from '../target/server-info.ts';
import { readTargetFile } from '../target/target-file.ts';
import type { Swarm } from './swarm.ts';

/** Generated settings that only limit the cost of a simulated run or select its isolation check. */
const SIMULATED: readonly SettingName[] = [
  'preset',
  'scaleDenominator',
  'transfersPerSecond',
  'intervalUs',
  'readLock',
  'memQuotaBytes',
  // The server's own version decides.
  'quotaProbe',
];

/** The options of a seed on real servers: its generated settings, minus the unsupported ones. */
export function onTarget(
  seed: string,
  generated: { readonly case: string; readonly settings: Settings },
  { pins, product }: Swarm,
): RunOptions {
  const { target = '' } = pins;
  const without = [...SIMULATED, ...(product === 'TiDB' ? [] : TIDB_ONLY)];
  const settings = Object.entries(settingsFor(target, generated.settings)).filter(
    ([name]) => name in pins || !without.some((one) => one === name),
  );
  const options = resolveOptions(generated.case, Object.fromEntries(settings), () => seed);
  const topology = readTargetFile(target)?.topology;
  return topology === undefined ? options : { ...options, topology };
}

/** The nemeses that the target supports. */
export function possibleOn(
  { target = '', topology }: RunOptions,
  nemeses: readonly string[],
): string[] {
  if (topology === undefined) return [];
  const demand = readTargetFile(target)?.assertSupports ?? assertOnlyKills;
  return nemeses.filter((nemesis) => isPossible(nemesis, topology, demand));
}

/** On Kubernetes only pod kills always work; other faults depend on Chaos Mesh. */
function assertOnlyKills({ faults }: FaultPlan): void {
  const other = faults.find(({ fault }) => fault !== 'kill');
  if (other !== undefined)
    throw new UsageError(`${other.fault} needs Chaos Mesh; only kills work without it`);
}

function isPossible(
  nemesis: string,
  topology: Topology,
  demand: (plan: FaultPlan) => void,
): boolean {
  try {
    const settings = { nemeses: [nemesis], pd: topology.nodes.length };
    const plan = decidePlan({ ...resolveOptions('ledger', settings, () => '1'), topology });
    demand(plan);
    return plan.faults.length > 0;
  } catch {
    return false;
  }
}
