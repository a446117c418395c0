import { capabilitiesOf } from '../../../cases/index.ts';
import { supportedBy, without } from '../../../runner/settings/fates.ts';
import { type RunOptions, resolveOptions } from '../../../runner/settings/options.ts';
import { MEMORY_SETTINGS } from '../../../runner/settings/setting-groups.ts';
import {
  SETTING_LIST,
  type SettingName,
  type Settings,
} from '../../../runner/settings/settings.ts';
import { targetOf } from '../../../runner/settings/target.ts';
import { withDimensions } from '../../../runner/soak/generate/dimensions.ts';
import { withPins } from '../../../runner/soak/generate/draws.ts';
import type { Swarm } from '../../../runner/soak/swarm.ts';
import { nemesisProblem } from '../nemesis-support.ts';
import { realTarget, withNodesOf } from '../real-target.ts';
import { generateLocal } from './local-cluster.ts';
import { withLocalLoad } from './local-load.ts';

/** Generated settings that only limit the cost of a simulated run or select its isolation check. */
const SIMULATED: readonly SettingName[] = [
  'preset',
  'scaleDenominator',
  'transfersPerSecond',
  'intervalUs',
  'readLock',
  ...MEMORY_SETTINGS,
  // A plan names the nodes, and real servers have limits and a version of their own.
  ...SETTING_LIST.flatMap(([name, { targets, group }]) =>
    targets?.kinds.includes('address') === false && group !== 'commit' && group !== 'faults'
      ? name
      : [],
  ),
  // The server's own version decides.
  'quotaProbe',
];

const TIDB_ONLY = SETTING_LIST.flatMap(([name, { needsTidb }]) => (needsTidb ? name : []));

/** The options of a seed on real servers: its generated settings, minus the unsupported ones. */
export function onTarget(
  seed: string,
  name: string,
  generated: Settings,
  swarm: Swarm,
): RunOptions {
  const { pins, product } = swarm;
  const unsupported = [...SIMULATED, ...(product === 'TiDB' ? [] : TIDB_ONLY)];
  // The accounts of a table in production follow from its rows.
  if (pins.rows !== undefined) unsupported.push('accounts');
  const dropped = unsupported.filter((setting) => !(setting in pins));
  const supported = without(supportedBy(targetOf(pins), generated), dropped);
  const isDense = swarm.allowsMix && !capabilitiesOf(name).searchesMemory;
  const faulted = isDense ? withPins(generateLocal(seed, supported, swarm), pins) : supported;
  const varied = withDimensions(seed, name, faulted, swarm);
  const chosen = isDense ? withPins(withLocalLoad(seed, name, varied, swarm), pins) : varied;
  const options = resolveOptions(name, chosen, () => seed);
  return withNodesOf(realTarget(options), options);
}

/** The nemeses that the target supports. */
export function possibleOn(options: RunOptions, nemeses: readonly string[]): string[] {
  if (options.topology === undefined) return [];
  const target = realTarget(options);
  return nemeses.filter((name) => nemesisProblem(name, target, options) === undefined);
}
