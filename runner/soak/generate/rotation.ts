/** Seeds rotate through the cases, so that a few seeds cover all of them. */
import { CASES, type CaseName, capabilitiesOf } from '../../../cases/index.ts';
import type { Settings } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';

/**
 * The first turns, of any number; a case that is not listed gets one after them. The ledger has the
 * most settings, and only generated SQL deletes rows and violates constraints.
 */
// biome-ignore format: a word list is easier to scan in rows
const TURNS: readonly CaseName[] = [
  'bank', 'ledger', 'list-append', 'generated-sql', 'register',
  'ledger', 'rw-register', 'generated-sql', 'long-fork', 'ledger',
  'bank2', 'ledger', 'generated-sql', 'monotonic', 'ledger',
  'pbank', 'list-append', 'generated-sql', 'ledger', 'sequential',
  'ledger', 'generated-sql', 'bank',
];

/**
 * A local cluster completes about 10 seeds an hour, so the first few must differ most: inserts,
 * contended updates, single statements, isolation and constraints. Memory control is the subject
 * of a soak, so any four consecutive seeds include the search.
 */
// biome-ignore format: a word list is easier to scan in rows
const LOCAL_TURNS: readonly CaseName[] = [
  'pbank', 'memory', 'ledger', 'generated-sql', 'bank', 'memory', 'list-append', 'register',
  'ledger', 'memory', 'bank2', 'rw-register', 'generated-sql', 'memory', 'long-fork', 'ledger',
  'monotonic', 'memory', 'sequential', 'list-append', 'bank', 'memory', 'ledger',
];

const NAMES = Object.keys(CASES) as CaseName[];

export const ROTATION = rotationOf(TURNS, NAMES);

const LOCAL_ROTATION = rotationOf(LOCAL_TURNS, NAMES);

const WITHOUT_SEARCH = rotationOf(
  TURNS,
  NAMES.filter((name) => !capabilitiesOf(name).searchesMemory),
);

/** The case of a seed in a soak of all cases. */
export function caseOfSeed(seed: string, pins: Settings): CaseName {
  const { isSimulated, place } = targetOf(pins);
  if (place.kind === 'local') return turnOf(seed, LOCAL_ROTATION);
  // The case `memory` always exceeds quotas. On other servers it needs TiDB and the user's consent.
  return turnOf(seed, isSimulated ? ROTATION : WITHOUT_SEARCH);
}

/** The seeds in the order in which a local soak of all cases runs them: a search comes first. */
export function withSearchFirst(seeds: readonly string[]): readonly string[] {
  const at = seeds.findIndex((seed) => capabilitiesOf(turnOf(seed, LOCAL_ROTATION)).searchesMemory);
  return at > 0 ? [seeds[at] as string, ...seeds.toSpliced(at, 1)] : seeds;
}

function turnOf(seed: string, rotation: readonly CaseName[]): CaseName {
  return rotation[Number(BigInt(seed) % BigInt(rotation.length))] as CaseName;
}

/**
 * A shard takes every n-th seed, and would miss cases if n and the rotation's length had a common
 * factor. So the first turns are repeated until the length has no factors.
 */
export function rotationOf<T>(turns: readonly T[], cases: readonly T[]): readonly T[] {
  const all = [...turns, ...cases.filter((name) => !turns.includes(name))];
  let length = all.length;
  while (hasFactor(length)) length++;
  return [...all, ...all].slice(0, length);
}

function hasFactor(count: number): boolean {
  for (let factor = 2; factor < count; factor++) if (count % factor === 0) return true;
  return false;
}
