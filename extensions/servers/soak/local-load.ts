/** The clients of a local seed, the rows that they share, and their quota probe. */
import { cancelsWithoutPanic } from '../../../base/releases.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { capabilitiesOf, kindNamed } from '../../../cases/index.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { requestsSchemaChanges } from '../../../runner/soak/generate/avoided-defects.ts';
import type { Generated } from '../../../runner/soak/generate/draws.ts';
import type { Swarm } from '../../../runner/soak/swarm.ts';

/** At any time, most clients wait: for a held commit, a lock, or the age of a stale read. */
const CLIENTS = { perCore: 16, most: 256 };
/**
 * The share of them beside DDL. Tables are created one at a time, and on a saturated cluster a
 * backfill keeps conflicting with the writers for minutes.
 */
const SHARE_BESIDE_DDL = 1 / 4;
/** These seeds keep their few keys, for lock queues and deadlocks. More clients would only wait. */
const CONTENDED = { oneIn: 3n, clients: 8 };
/** With fewer, one held transaction soon stops all the others. */
const ACCOUNTS_PER_CLIENT = 4;
/** A longer pause is there to outlast a TTL, which the point `txn.short-ttl` does sooner. */
const MAX_THINK_US = SECOND_US / 10;

export function withLocalLoad(seed: string, name: string, base: Settings, swarm: Swarm): Generated {
  const { pins, cores = 2 } = swarm;
  const { keyCount = 0, accounts = 0, thinkUs = 0 } = base;
  // Real seeds are few, so each of them must breach a quota, unless that is a known panic.
  const probes =
    kindNamed(name)?.takes.includes('quotaProbe') && cancelsWithoutPanic(swarm.version);
  const paced: Generated = {
    ...base,
    thinkUs: Math.min(MAX_THINK_US, thinkUs),
    ...(probes && { quotaProbe: 'on' }),
  };
  if (BigInt(seed) % CONTENDED.oneIn === 0n) return { ...paced, concurrency: CONTENDED.clients };

  const runsDdl = capabilitiesOf(name).ownsRegions || requestsSchemaChanges(base, swarm);
  const share = runsDdl ? SHARE_BESIDE_DDL : 1;
  const concurrency = pins.concurrency ?? share * Math.min(CLIENTS.most, CLIENTS.perCore * cores);
  return {
    ...paced,
    concurrency,
    keyCount: Math.max(keyCount, keysOfTransaction(name, base) * concurrency),
    ...(!pins.rows && { accounts: Math.max(accounts, ACCOUNTS_PER_CLIENT * concurrency) }),
  };
}

/** With fewer keys than all clients may lock at once, most transactions end in a deadlock. */
function keysOfTransaction(name: string, { maxTxnLength = 1 }: Settings): number {
  return kindNamed(name)?.takes.includes('maxTxnLength') ? maxTxnLength : 1;
}
