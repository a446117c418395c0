/** A seed on a local cluster costs a start and minutes of wall time, so none may be idle. */
import { SECOND_US } from '../../../base/time-units.ts';
import { capabilitiesOf, kindNamed } from '../../../cases/index.ts';
import { MIX_NEMESIS } from '../../../nemesis/mix.ts';
import { ROLLING_RESTART } from '../../../nemesis/rolling-restart.ts';
import type { Settings } from '../../settings/settings.ts';
import type { Swarm } from '../swarm.ts';
import type { Generated } from './draws.ts';

/** With a spare store, peers move by snapshots. */
export const LOCAL_STORES = 4;
/** At any time, most clients wait: for a held commit, a lock, or the age of a stale read. */
const CLIENTS = { perCore: 16, most: 256 };
/** Their tables are created one at a time. */
const SHARE_WITH_OWN_TABLES = 1 / 4;
/** With fewer, one held transaction soon stops all the others. */
const ACCOUNTS_PER_CLIENT = 4;
/** A longer pause is there to outlast a TTL, which the point `txn.short-ttl` does sooner. */
const MAX_THINK_US = SECOND_US / 10;
/** One in so many seeds keeps its own nemeses, whose faults are few but last minutes. */
const OWN_NEMESES_IN = 5n;
/** A whole rolling restart needs a seed of its own. These seeds draw no schema changes. */
const RESTARTS = { oneIn: 8n, first: 4n };

export function localClients({ cores = 2 }: Swarm): number {
  return Math.min(CLIENTS.most, CLIENTS.perCore * cores);
}

export function generateLocal(seed: string, name: string, base: Settings, swarm: Swarm): Generated {
  const { pins, notInMix } = swarm;
  const { keyCount = 0, accounts = 0, thinkUs = 0, nemeses = [] } = base;
  const share = capabilitiesOf(name).ownsRegions ? SHARE_WITH_OWN_TABLES : 1;
  const concurrency = pins.concurrency ?? share * localClients(swarm);
  const keepsNemeses =
    pins.nemeses !== undefined || (nemeses.length > 0 && BigInt(seed) % OWN_NEMESES_IN === 0n);
  const restarts =
    swarm.nemeses.includes(ROLLING_RESTART) && BigInt(seed) % RESTARTS.oneIn === RESTARTS.first;
  return {
    ...base,
    preset: 'hot',
    tikv: LOCAL_STORES,
    concurrency,
    keyCount: Math.max(keyCount, keysOfTransaction(name, base) * concurrency),
    accounts: Math.max(accounts, ACCOUNTS_PER_CLIENT * concurrency),
    thinkUs: Math.min(MAX_THINK_US, thinkUs),
    ...(!keepsNemeses && {
      nemeses: [restarts ? ROLLING_RESTART : MIX_NEMESIS.name],
      nemesisMode: 'round-robin',
      excludedNemeses: restarts ? undefined : notInMix,
    }),
  };
}

/** With fewer keys than all clients may lock at once, most transactions end in a deadlock. */
function keysOfTransaction(name: string, { maxTxnLength = 1 }: Settings): number {
  return kindNamed(name)?.takes.includes('maxTxnLength') ? maxTxnLength : 1;
}
