/** Settings that one simulated seed in several has, because they select code that no other does. */
import { SECOND_US } from '../../../base/time-units.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import type { Settings } from '../../settings/settings.ts';
import { IMPORTED_ROWS } from '../../simulation/import-ledger.ts';
import { pick } from '../swarm.ts';
import type { Generated, Streams } from './draws.ts';
import type { SeedFeatures } from './features.ts';
import { pinsBreaches } from './memory.ts';

/** Longer than `innodb_lock_wait_timeout`. The holder of a lock stays alive meanwhile. */
const THINK_BEYOND_LOCK_WAIT_US = 55 * SECOND_US;

/** The fast path of a large table reuses the work of earlier verifications. */
const LARGE_VERIFICATIONS = 6;

export function generateRareSettings(
  stream: Streams,
  generated: Generated,
  { case: name, hasReaders }: SeedFeatures,
  pins: Settings,
): Generated {
  const { tikv = 0, runTimeUs = 0 } = { ...generated, ...pins };
  const oneIn = (count: number, label: string): boolean => stream(label).chance(1, count);
  // A single replica is its own quorum, and two have no majority without each other.
  const replicas = [1, 2, 4, 5].filter((count) => count <= tikv);
  const canThink = runTimeUs > 2 * THINK_BEYOND_LOCK_WAIT_US;
  const canBeLarge = capabilitiesOf(name).verifiesTransfers && !hasReaders && !pinsBreaches(pins);
  return {
    ...(oneIn(6, 'replicas') && { maxReplicas: pick(stream('max-replicas'), replicas) }),
    ...(oneIn(4, 'follower-read') && { followerRead: 'on' }),
    ...(canThink && oneIn(4, 'long-think') && { thinkUs: THINK_BEYOND_LOCK_WAIT_US }),
    ...(canBeLarge && oneIn(4, 'ledger-age') && shortPast({ ...generated, ...pins })),
    ...(canBeLarge && oneIn(8, 'large-table') && largeLedger(runTimeUs)),
  };
}

/** About one more row for each account, which adds little to the cost of a short run. */
function shortPast({ accounts = 0, transfersPerSecond = 1 }: Generated): Generated {
  return { ledgerAgeUs: 1000 * Math.ceil((1000 * accounts) / 2 / transfersPerSecond) };
}

/** A table that is imported, and verified through flat copies (`tikv/reading/bulk-scan.ts`). */
function largeLedger(runTimeUs: number): Generated {
  return {
    accounts: IMPORTED_ROWS,
    primaryKey: 'nonclustered',
    scaleDenominator: 16,
    intervalUs: SECOND_US * Math.ceil(runTimeUs / LARGE_VERIFICATIONS / SECOND_US),
  };
}
