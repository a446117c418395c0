import { type CaseName, capabilitiesOf } from '../../../cases/index.ts';
import { cancelsWithoutPanic } from '../../../checker/quota/quota-evidence.ts';
import type { ProfileName } from '../../../cluster/shared/profiles.ts';
import { targetOf } from '../../settings/target.ts';
import { simulatedProfile } from '../../settings/tidb-version.ts';
import { pick, type Swarm } from '../swarm.ts';
import type { Streams } from './draws.ts';
import { pinsBreaches } from './memory.ts';
import { caseOfSeed } from './rotation.ts';

/** The choices that a seed's other settings are sized for. */
export interface SeedFeatures {
  readonly case: CaseName;
  readonly profile: ProfileName;
  /** The ledger reads a large table with little memory, instead of being write-heavy. */
  readonly hasReaders: boolean;
  /** Whether memory limits that some statements exceed may be generated. */
  readonly mayBreach: boolean;
  readonly hasQuotaProbe: boolean;
  /** The range of the number of transactions in a run. */
  readonly work: readonly [least: number, most: number];
  /**
   * The run is at most this many times as long as the shortest that the soak allows. Runs with
   * readers are short, because readers are busy throughout.
   */
  readonly maxStretch: number;
}

const WEIGHTED_PROFILES = ['v8.5.0', 'v8.5.0', 'v8.5.0', 'v6.5.0', 'v5.5.0-nightly'] as const;

/**
 * The case, the version and the memory pressure are independent of each other.
 *
 * @param named the case of every seed; absent: the cases rotate
 */
export function generateFeatures(
  seed: string,
  stream: Streams,
  { pins }: Swarm,
  named?: CaseName,
): SeedFeatures {
  const mayBreachOn = (version: ProfileName): boolean =>
    cancelsWithoutPanic(version) || !pinsBreaches(pins);
  // The case `memory` always exceeds quotas. On real servers it needs TiDB and the user's consent.
  const maySearch = targetOf(pins).isSimulated && mayBreachOn(simulatedProfile(pins.profile));
  const name = named ?? caseOfSeed(seed, maySearch);
  const { requiresQuota = false, searchesMemory = false } = capabilitiesOf(name);
  const profiles = searchesMemory ? WEIGHTED_PROFILES.filter(mayBreachOn) : WEIGHTED_PROFILES;
  const profile = pins.profile
    ? targetOf(pins).versionOf(pins.profile).profile
    : pick(stream('profile'), profiles);
  const mayBreach = mayBreachOn(profile);
  const hasReaders =
    requiresQuota && !searchesMemory && mayBreach && stream('readers').chance(3, 7);
  const probes = name === 'generated-sql' || stream('probe').chance(1, 2);
  const hasQuotaProbe = mayBreach && probes;
  // An idle cluster costs CPU time too, and faster background work makes most long runs needless.
  const longest = stream('stretch').chance(1, 4) ? Number.POSITIVE_INFINITY : 63;
  const maxStretch = hasReaders ? 3 : searchesMemory ? 15 : longest;
  return { case: name, profile, hasReaders, mayBreach, hasQuotaProbe, work: [64, 511], maxStretch };
}
