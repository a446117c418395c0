/** A seed on a local cluster costs a start and minutes of wall time, so none may be idle. */
import { MIX_NEMESIS } from '../../../nemesis/mix.ts';
import { ROLLING_RESTART } from '../../../nemesis/rolling-restart.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import type { Generated } from '../../../runner/soak/generate/draws.ts';
import type { Swarm } from '../../../runner/soak/swarm.ts';

/** With a spare store, peers move by snapshots. */
export const LOCAL_STORES = 4;
/** One in so many seeds keeps its own nemeses, whose faults are few but last minutes. */
const OWN_NEMESES_IN = 5n;
/** A whole rolling restart needs a seed of its own. These seeds draw no schema changes. */
const RESTARTS = { oneIn: 8n, first: 4n };

export function generateLocal(seed: string, base: Settings, swarm: Swarm): Generated {
  const { pins, notInMix } = swarm;
  const { nemeses = [] } = base;
  const keepsNemeses =
    pins.nemeses !== undefined || (nemeses.length > 0 && BigInt(seed) % OWN_NEMESES_IN === 0n);
  const restarts =
    swarm.nemeses.includes(ROLLING_RESTART) && BigInt(seed) % RESTARTS.oneIn === RESTARTS.first;
  return {
    ...base,
    preset: 'hot',
    tikv: LOCAL_STORES,
    ...(!keepsNemeses && {
      nemeses: [restarts ? ROLLING_RESTART : MIX_NEMESIS.name],
      nemesisMode: 'round-robin',
      excludedNemeses: restarts ? undefined : notInMix,
    }),
  };
}
