import { type CaseName, capabilitiesOf } from '../../../cases/index.ts';
import type { ProfileName } from '../../../cluster/shared/profiles.ts';
import { targetOf } from '../../settings/target.ts';
import type { Swarm } from '../swarm.ts';
import type { Streams } from './draws.ts';
import { mayBreachOn } from './memory.ts';

/** The choices that a seed's other settings are sized for. */
export interface SeedFeatures {
  readonly case: CaseName;
  readonly profile: ProfileName;
  /** The ledger reads a large table with little memory, instead of being write-heavy. */
  readonly hasReaders: boolean;
  /** Whether memory limits that some statements exceed may be generated. */
  readonly mayBreach: boolean;
  readonly hasQuotaProbe: boolean;
  /**
   * The run is at most this many times as long as the shortest that the soak allows. Runs with
   * readers are short, because readers are busy throughout.
   */
  readonly maxStretch: number;
}

/** The case and the memory pressure are independent of each other. */
export function generateFeatures(stream: Streams, { pins }: Swarm, name: CaseName): SeedFeatures {
  const { requiresQuota = false, searchesMemory = false } = capabilitiesOf(name);
  const { profile } = targetOf(pins).versionOf(pins.profile);
  const mayBreach = mayBreachOn(profile, name, pins);
  const hasReaders =
    requiresQuota && !searchesMemory && mayBreach && stream('readers').chance(3, 7);
  const probes = name === 'generated-sql' || stream('probe').chance(1, 2);
  const hasQuotaProbe = mayBreach && probes;
  // An idle cluster costs CPU time too, and faster background work makes most long runs needless.
  const longest = stream('stretch').chance(1, 4) ? Number.POSITIVE_INFINITY : 63;
  const maxStretch = hasReaders ? 3 : searchesMemory ? 15 : longest;
  return { case: name, profile, hasReaders, mayBreach, hasQuotaProbe, maxStretch };
}
