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
  readonly draws?: number;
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
  const { draws } = stored;
  // Release 0.4.0 used no `mix` if a nemesis was excluded.
  const lacksMix = current.notInMix !== undefined && stored.allowsMix === undefined;
  if (draws === current.draws && !lacksMix) return { ...plan, swarm: current };
  const { draws: _, allowsMix: __, notInMix: ___, ...unmixed } = current;
  const swarm = (draws ?? 1) >= 6 && !lacksMix ? current : unmixed;
  const nemeses = swarm.nemeses.filter((name) => isKnownTo(draws ?? 1, name));
  return { ...plan, swarm: { ...swarm, nemeses, ...(draws === undefined ? {} : { draws }) } };
}

/** A soak may resume on another machine. */
function withStoredCores(swarm: StoredSwarm, { cores }: StoredSwarm): StoredSwarm {
  const { cores: _, ...unsized } = swarm;
  return cores === undefined ? unsized : { ...swarm, cores };
}

/** Up to 0.7.0, a search among other cases was as long as they. */
function withStoredSearchTime(swarm: StoredSwarm, { draws = 1 }: StoredSwarm): StoredSwarm {
  const { searchTime: _, ...earlier } = swarm;
  return draws < 9 ? earlier : swarm;
}

/** Real servers supported fewer nemeses in earlier releases. */
function withStoredSupport(swarm: StoredSwarm, stored: StoredSwarm): StoredSwarm {
  if (stored.product === undefined || stored.allowsMix) return swarm;
  return { ...swarm, nemeses: swarm.nemeses.filter((name) => stored.nemeses.includes(name)) };
}

/** Whether a soak records the version of its servers, as it does from release 0.6.0. */
export function recordsVersion({ draws = 1 }: Pick<StoredSwarm, 'draws'>): boolean {
  return draws >= 7;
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
  return stored !== undefined && stored.draws === undefined ? 'ledger' : undefined;
}
