/**
 * A soak of an earlier release keeps its plan, and its remaining seeds use today's generator.
 * Only the meaning of its flags is kept here, so that `--folder` still recognises it.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { NEMESES } from '../../../nemesis/index.ts';

/** The fields of a soak's generator that differ between releases. */
interface StoredSwarm {
  readonly nemeses: readonly string[];
  readonly allowsMix?: true;
  readonly notInMix?: readonly string[];
  readonly product?: string;
  readonly version?: string;
  readonly cores?: number;
  readonly runTime: { readonly fromUs: number; readonly toUs: number };
  readonly searchTime?: unknown;
  readonly generatorVersion?: number;
}

/** Converts a plan to the form of `soak.json`, where `generatorVersion` is called `draws`. */
export function toSoakFile(plan: { readonly swarm: StoredSwarm }): object {
  return renameSwarmField(plan, 'generatorVersion', 'draws');
}

/** Converts a plan that was read from `soak.json` to the field names in the code. */
export function fromSoakFile<Plan extends { readonly swarm: StoredSwarm }>(plan: Plan): Plan {
  return renameSwarmField(plan, 'draws', 'generatorVersion');
}

/** Renames a field in place, so that the file keeps its order. A damaged plan is left as it is. */
function renameSwarmField<Plan extends { readonly swarm: object }>(
  plan: Plan,
  from: string,
  to: string,
): Plan {
  if (!plan?.swarm) return plan;
  const fields = Object.entries(plan.swarm).map(([key, value]) => [key === from ? to : key, value]);
  return { ...plan, swarm: Object.fromEntries(fields) };
}

/** A nemesis that no generator selects has come from a flag, which every version had. */
function isKnownTo(version: number, nemesis: string): boolean {
  return !NEMESES.some(
    ({ name, generatorVersion }) => name === nemesis && generatorVersion > version,
  );
}

/** The plan that the release of `stored` would have made of the flags that gave `plan`. */
export function asStored<Plan extends { readonly swarm: StoredSwarm }>(
  plan: Plan,
  { swarm: stored }: Plan,
): Plan {
  const sized = withStoredSearchTime(withStoredCores(plan.swarm, stored), stored);
  const current = withStoredServers(withStoredSupport(sized, stored), stored);
  const { generatorVersion } = stored;
  // Release 0.4.0 used no `mix` if a nemesis was excluded.
  const lacksMix = current.notInMix !== undefined && stored.allowsMix === undefined;
  if (generatorVersion === current.generatorVersion && !lacksMix)
    return { ...plan, swarm: current };
  const { generatorVersion: _, allowsMix: __, notInMix: ___, ...unmixed } = current;
  const swarm = (generatorVersion ?? 1) >= 6 && !lacksMix ? current : unmixed;
  const nemeses = swarm.nemeses.filter((name) => isKnownTo(generatorVersion ?? 1, name));
  return {
    ...plan,
    swarm: { ...swarm, nemeses, ...(generatorVersion === undefined ? {} : { generatorVersion }) },
  };
}

/** A soak may resume on another machine. */
function withStoredCores(swarm: StoredSwarm, { cores }: StoredSwarm): StoredSwarm {
  const { cores: _, ...unsized } = swarm;
  return cores === undefined ? unsized : { ...swarm, cores };
}

/** Up to 0.7.0, a search among other cases was as long as they. */
function withStoredSearchTime(
  swarm: StoredSwarm,
  { generatorVersion = 1 }: StoredSwarm,
): StoredSwarm {
  const { searchTime: _, ...earlier } = swarm;
  return generatorVersion < 9 ? earlier : swarm;
}

/** Real servers supported fewer nemeses in earlier releases. */
function withStoredSupport(swarm: StoredSwarm, stored: StoredSwarm): StoredSwarm {
  if (stored.product === undefined || stored.allowsMix) return swarm;
  return { ...swarm, nemeses: swarm.nemeses.filter((name) => stored.nemeses.includes(name)) };
}

/** Whether a soak records the version of its servers, as it does from release 0.6.0. */
export function recordsVersion({
  generatorVersion = 1,
}: Pick<StoredSwarm, 'generatorVersion'>): boolean {
  return generatorVersion >= 7;
}

/** Release 0.5.0 stored no version, and its shortest local seed was of two minutes, not four. */
function withStoredServers(current: StoredSwarm, stored: StoredSwarm): StoredSwarm {
  if (stored.product === undefined || recordsVersion(stored)) return current;
  const { version: _, ...swarm } = current;
  const hasOldDefault =
    stored.runTime.fromUs === 120 * SECOND_US && swarm.runTime.fromUs === 240 * SECOND_US;
  return hasOldDefault
    ? { ...swarm, runTime: { ...swarm.runTime, fromUs: stored.runTime.fromUs } }
    : swarm;
}

/** Undefined if it is today's. Release 0.1.0 had no soak of all cases. */
export function storedDefaultCase(stored: StoredSwarm | undefined): string | undefined {
  return stored !== undefined && stored.generatorVersion === undefined ? 'ledger' : undefined;
}
