import { cancelsWithoutPanic } from '../../../base/releases.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { PROFILES, type ProfileName } from '../../../cluster/shared/profiles.ts';
import { logUniform } from '../../../nemesis/plan/round.ts';
import { hasSetting } from '../../settings/fates.ts';
import type { SettingName, Settings } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import { MEBIBYTE, pick } from '../swarm.ts';
import type { Generated, Streams } from './draws.ts';

/** Whether the user has given a memory limit, or has asked for queries that exceed one. */
export function pinsBreaches(pins: Settings): boolean {
  const { memQuotaBytes, serverMemoryLimit, memoryMix, quotaProbe } = pins;
  return (memQuotaBytes ?? serverMemoryLimit ?? memoryMix) !== undefined || quotaProbe === 'on';
}

/** Whether a cancelled statement leaves a seed valid: it is no panic, or the user accepts that. */
export function mayCancelOn(version: string | undefined, { knownPanic }: Settings): boolean {
  return cancelsWithoutPanic(version) || knownPanic === 'expect';
}

/**
 * Whether memory limits that some statements exceed may be generated. The cases that test memory
 * control get them on every version, and then fail for its panic.
 */
export function mayBreachOn(profile: ProfileName, name: string, pins: Settings): boolean {
  return mayCancelOn(profile, pins) || capabilitiesOf(name).requiresQuota === true;
}

/** The settings without those that the version lacks. */
export function knownTo(profile: ProfileName, settings: Settings): Settings {
  const known = Object.entries(settings).filter(([name]) =>
    hasSetting(profile, name as SettingName),
  );
  return Object.fromEntries(known);
}

/**
 * A large, mostly static table, with readers that exceed either the query quota or the server
 * limit. Half of the tables span several regions, so that coprocessor responses queue up.
 */
export function generateReaders(
  stream: Streams,
  { profile, ...generated }: Generated,
  pins: Settings,
): Generated {
  const scale = pick(stream('regions'), [1024, generated.scaleDenominator]);
  const memory: Generated = {
    accounts: logUniform(stream('rows'), 1000, 3000),
    concurrency: Math.min(generated.concurrency ?? 1, 5),
    intervalUs: SECOND_US / 2,
    transfersPerSecond: Math.min(generated.transfersPerSecond ?? 1, 60),
    // The readers exceed their quotas already.
    quotaProbe: 'off',
    memoryMix: generated.memoryMix ?? { sort: 1, join: 1, aggregate: 1, distinct: 1 },
    executorConcurrency: pick(stream('executors'), [1, 2, 2, 5]),
    scaleDenominator: scale,
  };
  const { serverLimit } = PROFILES[targetOf(pins).versionOf(profile).profile].memory;
  if (serverLimit !== 'none' && stream('limit').chance(2, 5)) {
    const workers = pins.executorConcurrency ?? memory.executorConcurrency ?? 1;
    // A parallel verification may come near the usual limit, and no scan can replace a stale read.
    const isStale = (pins.verifyFrom ?? generated.verifyFrom) === 'stale';
    const needsMore = workers > (isStale ? 1 : USUAL_WORKERS);
    return {
      ...memory,
      accounts: 2500,
      scaleDenominator: 1024,
      // The limit applies per node, so the queries have to share one.
      tidb: 1,
      memQuotaBytes: undefined,
      serverMemoryLimit: pick(stream('server'), SERVER_LIMITS[needsMore ? 'high' : 'usual']),
    };
  }
  const quota = pick(stream('quota'), [undefined, 0.5, 0.5, 1, 2]);
  const tmp = pick(stream('tmp'), [undefined, undefined, 2 ** 16, 2 ** 20]);
  return {
    ...memory,
    memQuotaBytes: quota && quota * MEBIBYTE,
    tmpStorageQuotaBytes: tmp,
    serverMemoryLimit: undefined,
  };
}

/**
 * Server memory limits that one query over 2,500 accounts stays under and concurrent ones exceed. A
 * limit below the need of one query cancels every verification. That need grows with the executor
 * workers, each of which has its own hash table.
 */
const SERVER_LIMITS = { usual: ['1280KB', '8%'], high: ['2304KB', '14%'] } as const;
/** TiDB's default of `tidb_executor_concurrency`, and the most that a seed draws here. */
const USUAL_WORKERS = 5;

/**
 * The smallest quota under which a verification completes; one that is always cancelled tests
 * nothing. It needs a little over 0.5 KiB per account, and must fit entirely if it cannot spill,
 * or if it is a stale read, which cannot be replaced by a scan.
 */
export function minQuotaBytes(settings: Generated): number {
  const { accounts = 0, tmpStorage, tmpStorageQuotaBytes, verifyFrom } = settings;
  const canSpill = tmpStorage !== 'off' && (tmpStorageQuotaBytes ?? MEBIBYTE) >= MEBIBYTE;
  return (canSpill && verifyFrom !== 'stale' ? Math.ceil(accounts / 2) : accounts) * 1024;
}
