/** The faults that the seeds of a soak may draw on its target. */

import { availableParallelism } from 'node:os';
import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { assertHasQuota, releaseOf } from '../../extensions/servers/connect/server-info.ts';
import {
  type RealTarget,
  realTarget,
  rejectImpossibleFaults,
  withNodesOf,
} from '../../extensions/servers/real-target.ts';
import { possibleOn } from '../../extensions/servers/soak/generate-on-target.ts';
import { LOCAL_STORES } from '../../extensions/servers/soak/local-cluster.ts';
import type { Opening } from '../../extensions/servers/start/servers.ts';
import { canMix } from '../../nemesis/mix.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assertCounts, targetOf } from '../../runner/settings/target.ts';
import { forLongRuns } from '../../runner/soak/long-runs.ts';
import { differenceOf } from '../../runner/soak/plan-files.ts';
import type { SoakPlan } from '../../runner/soak/soak-folder.ts';
import type { Swarm } from '../../runner/soak/swarm.ts';
import { asStored } from '../../runner/store/upgrade/soak.ts';
import { confirmPressure } from '../shared/confirm.ts';
import type { SoakFlags } from './soak-options.ts';

interface SoakStart extends Pick<Opening, 'say' | 'out'> {
  /** A case, or all of them. */
  readonly name: string;
  /** Of a run with the pinned settings. */
  readonly options: RunOptions;
  readonly flags: SoakFlags;
  /** The plan in `--folder`, if that has one. */
  readonly stored: SoakPlan | undefined;
}

/** Leaves out what the target cannot do. Existing servers are opened once to find that out. */
export async function restrictSwarm(swarm: Swarm, start: SoakStart): Promise<Swarm> {
  if (!targetOf(swarm.pins).isSimulated) return supportedByServers(swarm, start);
  const { name, stored } = start;
  // A soak that began without the restriction resumes without it.
  const wasUnrestricted =
    stored !== undefined &&
    differenceOf(stored, asStored({ ...stored, swarm }, stored)) === undefined;
  return capabilitiesOf(name).verifiesTransfers && !wasUnrestricted ? forLongRuns(swarm) : swarm;
}

/** The sample of a soak's servers has as many stores as its seeds. A search needs none. */
function withStoresOfSeeds(options: RunOptions, { tikv = LOCAL_STORES }: Settings): RunOptions {
  const needsStores =
    targetOf(options).place.kind === 'local' && !capabilitiesOf(options.case).searchesMemory;
  return needsStores ? { ...options, tikv } : options;
}

/** Finds out what the servers support, so that a night is not spent on seeds that they reject. */
async function supportedByServers(
  { pins, nemeses, ...rest }: Swarm,
  start: SoakStart,
): Promise<Swarm> {
  const { flags } = start;
  const options = withStoresOfSeeds(start.options, pins);
  const simulated = (['queue', 'checkDeterminism'] as const).find((flag) => flags[flag]);
  if (simulated !== undefined) {
    const flag = simulated === 'queue' ? simulated : 'check-determinism';
    throw new UsageError(`--${flag} needs the simulated cluster: leave out this flag or --target`);
  }
  const target = realTarget(options);
  if (capabilitiesOf(options.case).searchesMemory) await confirmPressure(options, flags);
  const onServers = withNodesOf(target, options);
  assertCounts(parseSettings({ ...flags, runTime: undefined }), onServers.topology);
  const possible = possibleOn(onServers, nemeses);
  const plan = decidePlan(
    flags.nemesis === undefined ? { ...onServers, seed: '1', nemeses: possible } : onServers,
  );
  const supported = { pins, nemeses: possible };
  if (target.place.kind !== 'local')
    return { ...supported, ...(await askServers(target, plan, { ...start, options })), ...rest };

  // A local cluster takes a minute to start, and its files and binaries tell all that is needed.
  rejectImpossibleFaults(target, plan);
  const { excludedNemeses: notInMix } = options;
  return {
    ...supported,
    product: 'TiDB',
    ...(target.tidbVersion && { version: target.tidbVersion }),
    cores: availableParallelism(),
    ...(canMix(possible) && { allowsMix: true, ...(notInMix && { notInMix }) }),
    ...rest,
  };
}

/** Throws a `UsageError` if they cannot carry out a sample of the soak's faults. */
async function askServers(
  target: RealTarget,
  plan: FaultPlan,
  { options, say, out }: SoakStart,
): Promise<Pick<Swarm, 'product' | 'version'>> {
  const { openWorld } = await import('../../extensions/servers/open-world.ts');
  const { checksTable, searchesMemory } = capabilitiesOf(options.case);
  say(`checking which faults ${target.name} supports`);
  // The first seed drops the table that this leaves behind.
  const world = await openWorld({
    target,
    passwordFile: options.passwordFile,
    plan,
    isSample: true,
    out,
    checksTable,
    evidence: options,
    ...(searchesMemory && { checkServer: (version) => assertHasQuota(version) }),
    say,
  });
  await world.stop();
  const version = releaseOf(world.version);
  return { product: world.version.product, ...(version && { version }) };
}
