/** A seed on a local cluster costs a start and minutes of wall time, so none may be idle. */
import { SECOND_US } from '../../../base/time-units.ts';
import { MIX_NEMESIS } from '../../../nemesis/mix.ts';
import { ROLLING_RESTART } from '../../../nemesis/rolling-restart.ts';
import type { Settings } from '../../settings/settings.ts';
import type { Swarm } from '../swarm.ts';
import type { Generated } from './draws.ts';

/** With a spare store, peers move by snapshots. */
export const LOCAL_STORES = 4;
/** Fewer seldom conflict, and more only queue, because all servers share one machine. */
const CLIENTS = { least: 8, most: 16 };
/** A longer pause is there to outlast a TTL, which the point `txn.short-ttl` does sooner. */
const MAX_THINK_US = SECOND_US / 10;
/** One in so many seeds keeps its own nemeses, whose faults are few but last minutes. */
const OWN_NEMESES_IN = 5n;
/** A whole rolling restart needs a seed of its own. These seeds draw no schema changes. */
const RESTARTS = { oneIn: 8n, first: 4n };

export function generateLocal(seed: string, base: Settings, swarm: Swarm): Generated {
  const { pins, notInMix } = swarm;
  const { concurrency = CLIENTS.most, thinkUs = 0, nemeses = [] } = base;
  const keepsNemeses =
    pins.nemeses !== undefined || (nemeses.length > 0 && BigInt(seed) % OWN_NEMESES_IN === 0n);
  const restarts =
    swarm.nemeses.includes(ROLLING_RESTART) && BigInt(seed) % RESTARTS.oneIn === RESTARTS.first;
  return {
    ...base,
    preset: 'hot',
    tikv: LOCAL_STORES,
    concurrency: Math.min(CLIENTS.most, Math.max(CLIENTS.least, concurrency)),
    thinkUs: Math.min(MAX_THINK_US, thinkUs),
    ...(!keepsNemeses && {
      nemeses: [restarts ? ROLLING_RESTART : MIX_NEMESIS.name],
      nemesisMode: 'round-robin',
      excludedNemeses: restarts ? undefined : notInMix,
    }),
  };
}
