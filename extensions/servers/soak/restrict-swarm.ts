import { UsageError } from '../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { confirmPressure } from '../../../commands/shared/confirm.ts';
import type { SoakStart } from '../../../commands/soak/restrict-swarm.ts';
import { canMix } from '../../../nemesis/mix.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import { usableCores } from '../../../runner/run/resources.ts';
import { decidePlan } from '../../../runner/settings/decide-plan.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { targetOf } from '../../../runner/settings/target.ts';
import type { Swarm } from '../../../runner/soak/swarm.ts';
import { assertHasQuota, releaseOf } from '../connect/server-info.ts';
import { openWorld } from '../open-world.ts';
import type { RealTarget } from '../real-target.ts';
import { realTarget, rejectImpossibleFaults, withNodesOf } from '../real-target.ts';
import { checkBase } from '../regressions/index.ts';
import { assertSupported, tooFewConnections } from '../run/assemble-target.ts';
import { possibleOn } from './generate-on-target.ts';
import { LOCAL_STORES } from './local-cluster.ts';

/** The sample of a soak's servers has as many stores as its seeds. A search needs none. */
function withStoresOfSeeds(options: RunOptions, { tikv = LOCAL_STORES }: Settings): RunOptions {
  const needsStores =
    targetOf(options).place.kind === 'local' && !capabilitiesOf(options.case).searchesMemory;
  return needsStores ? { ...options, tikv } : options;
}

/** Finds out what the servers support, so that a night is not spent on seeds that they reject. */
export async function supportedByServers(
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
  // The sample is a ledger, which needs fewer servers than the other cases.
  const target = realTarget({ ...options, case: start.name });
  if (capabilitiesOf(options.case).searchesMemory) await confirmPressure(options, flags);
  const onServers = withNodesOf(target, options);
  const possible = possibleOn(onServers, nemeses);
  const plan = decidePlan(
    pins.nemeses === undefined ? { ...onServers, seed: '1', nemeses: possible } : onServers,
  );
  const supported = { pins, nemeses: possible };
  if (target.place.kind !== 'local')
    return {
      ...supported,
      ...(await askServers(target, plan, pins, { ...start, options })),
      ...rest,
    };

  // A local cluster takes a minute to start, and its files and binaries tell all that is needed.
  rejectImpossibleFaults(target, plan);
  await checkBase(options, { say: start.say, stopping: () => false });
  const { excludedNemeses: notInMix } = options;
  return {
    ...supported,
    product: 'TiDB',
    ...(target.tidbVersion && { version: target.tidbVersion }),
    cores: usableCores(),
    ...(canMix(possible) && { allowsMix: true, ...(notInMix && { notInMix }) }),
    ...rest,
  };
}

/** Throws a `UsageError` if they cannot carry out a sample of the soak's faults. */
async function askServers(
  target: RealTarget,
  plan: FaultPlan,
  pins: Settings,
  { options, say, out }: SoakStart,
): Promise<Pick<Swarm, 'product' | 'version'>> {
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
    checkServer(version, connections) {
      if (searchesMemory) assertHasQuota(version);
      assertSupported(pins, version);
      // A seed lowers only a number of clients that it has drawn itself.
      const { concurrency = 0 } = pins;
      if (concurrency > connections) throw tooFewConnections(connections, concurrency);
    },
    say,
  });
  await world.stop();
  const version = releaseOf(world.version);
  return { product: world.version.product, ...(version && { version }) };
}
