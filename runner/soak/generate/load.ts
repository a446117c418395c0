import { SECOND_US } from '../../../base/time-units.ts';
import { capabilitiesOf, PRIMARY_KEYS, VERIFY_FROM } from '../../../cases/index.ts';
import type { Rng } from '../../../cluster/sim/rng.ts';
import { TIMERS_US } from '../../../nemesis/long-waits.ts';
import { logUniform } from '../../../nemesis/plan/round.ts';
import { targetOf } from '../../settings/target.ts';
import { generateSettings, pick, type Swarm } from '../swarm.ts';
import type { RunTimeRange } from '../swarm-run-time.ts';
import type { Generated, Streams } from './draws.ts';
import { generateFaults, getsLongWaits } from './faults.ts';
import type { SeedFeatures } from './features.ts';
import { generateReaders, knownTo, minQuotaBytes } from './memory.ts';
import { generateMemorySearch } from './memory-search.ts';
import { generateMinorityOutage } from './minority-outage.ts';
import { generateRareSettings } from './rare-settings.ts';

/** Approximate total of accounts read by all verifications of one ledger run. */
const ACCOUNTS_READ = 20_000;
/** Maximum number of verifications in one ledger run. */
const VERIFICATIONS = 200;

/** The cost of a row grows with the scale denominator; clients beyond this / scale only queue. */
const CLIENTS_AT_FULL_SCALE = 8192;

/** Maximum postings per account: with few accounts, a few postings already conflict. */
const POSTINGS_PER_ACCOUNT = 50;

const MS_US = 1000;

/** Client think times within a transaction. */
const THINK_TIMES = [0, 0, 20 * MS_US, 400 * MS_US];
/** Additional think times for long runs: just under, at and over the lock TTL. */
const THINK_TIMES_NEAR_LOCK_TTL = [10 * SECOND_US, 20 * SECOND_US, 30 * SECOND_US];
const LONG_RUN_US = 120 * SECOND_US;

/** The number of transactions in a run. */
const TRANSACTIONS = { least: 64, most: 511 };
/** An operation of generated SQL costs as much as several transfers. */
const SQL_OPERATIONS = { least: 20, most: 79 };

/** Generates a cluster, and a load that takes less than one CPU second. */
export function generateLoad(
  seed: string,
  stream: Streams,
  swarm: Swarm,
  features: SeedFeatures,
): Generated {
  const { case: name, profile, hasReaders, mayBreach, hasQuotaProbe } = features;
  const { pins } = swarm;
  const { verifiesTransfers, searchesMemory } = capabilitiesOf(name);
  const base = knownTo(profile, generateSettings(seed, swarm, mayBreach));
  const { isSimulated, place } = targetOf(pins);
  const outage =
    isSimulated && mayBeLong(features) ? generateMinorityOutage(stream, swarm) : undefined;
  const runTimeUs = outage?.runTimeUs ?? generateLength(stream, swarm, features);
  const accounts = logUniform(stream('accounts'), 4, verifiesTransfers ? 1000 : 300);
  // Each posting reads the history of its accounts, which grows with every posting.
  const most = verifiesTransfers ? POSTINGS_PER_ACCOUNT * accounts : Number.POSITIVE_INFINITY;
  const work = Math.min(most, logUniform(stream('work'), TRANSACTIONS.least, TRANSACTIONS.most));
  const scale = pick(stream('scale'), [1, 16, 64, 128, mayBreach ? 1024 : 128]);
  const longest = Math.min(runTimeUs / 8, 30 * SECOND_US);
  const generated: Generated = {
    ...base,
    ...(outage ?? generateFaults(stream, { ...base, runTimeUs }, swarm)),
    profile,
    runTimeUs,
    seed,
    tidb: pick(stream('tidb'), [1, 2, 2, 3]),
    preset: pick(stream('preset'), ['hot', 'hot', 'oom']),
    scaleDenominator: scale,
    concurrency: Math.min(
      logUniform(stream('concurrency'), 2, 60),
      Math.ceil(CLIENTS_AT_FULL_SCALE / scale),
    ),
    transfersPerSecond: Math.max(1, Math.round((work * SECOND_US) / runTimeUs)),
    thinkUs: pick(stream('think'), [
      ...THINK_TIMES,
      ...(runTimeUs < LONG_RUN_US ? [] : THINK_TIMES_NEAR_LOCK_TTL),
      longest,
    ]),
    ...generateTransactions(stream, pins),
    rateLimitAction: pick(stream('rate-limit-action'), ['on', 'off']),
    accounts,
    intervalUs:
      MS_US *
      Math.max(
        logUniform(stream('interval'), 5, 5000),
        Math.ceil((runTimeUs / MS_US) * Math.max(accounts / ACCOUNTS_READ, 1 / VERIFICATIONS)),
      ),
    primaryKey: pick(stream('primary-key'), PRIMARY_KEYS),
    verifyFrom: pick(stream('verify-from'), VERIFY_FROM),
  };
  if (hasReaders) Object.assign(generated, generateReaders(stream, generated, pins));
  else {
    const off = capabilitiesOf(name).probesQuota ? 'off' : undefined;
    const quotaProbe = hasQuotaProbe ? 'on' : off;
    Object.assign(generated, { memoryMix: undefined, serverMemoryLimit: undefined, quotaProbe });
  }
  if (name === 'generated-sql') Object.assign(generated, generateSqlLoad(stream, runTimeUs));
  if (searchesMemory) Object.assign(generated, generateMemorySearch(stream, generated));
  if (isSimulated)
    Object.assign(generated, generateRareSettings(stream, generated, features, pins));
  // A local hour has a single seed of this case.
  if (place.kind === 'local' && name === 'generated-sql') generated.txnMode = 'mixed';
  // Longer pauses would hide a slowdown.
  if (outage) generated.thinkUs = Math.min(generated.thinkUs ?? 0, 20 * MS_US);
  const least = minQuotaBytes({ ...generated, ...pins });
  const quota = generated.memQuotaBytes ?? 2 ** 30 / (generated.scaleDenominator ?? 1);
  if (verifiesTransfers && quota < least) generated.memQuotaBytes = least;
  return generated;
}

/** Few clients, so that each has time to change its tables. They set their own quotas. */
function generateSqlLoad(stream: Streams, runTimeUs: number): Generated {
  const operations = logUniform(stream('sql-work'), SQL_OPERATIONS.least, SQL_OPERATIONS.most);
  return {
    concurrency: pick(stream('sql-clients'), [1, 2, 2, 2]),
    transfersPerSecond: Number(((operations * SECOND_US) / runTimeUs).toPrecision(2)),
    scaleDenominator: pick(stream('sql-scale'), [1, 16, 64, 128]),
    memQuotaBytes: undefined,
    // The two modes check constraints at different times, so they are equally likely.
    txnMode: pick(stream('sql-txn-mode'), ['pessimistic', 'optimistic']),
  };
}

/** The transaction mode, the commit protocol, and the shape of key-value transactions. */
function generateTransactions(stream: Streams, pins: Generated): Generated {
  const generated: Generated = {
    txnMode: pick(stream('txn-mode'), ['pessimistic', 'pessimistic', 'pessimistic', 'optimistic']),
    asyncCommit: pick(stream('async-commit'), ['on', 'off']),
    onePhaseCommit: pick(stream('one-phase-commit'), ['on', 'off']),
    keyCount: logUniform(stream('key-count'), 2, 24),
    maxTxnLength: logUniform(stream('max-txn-length'), 1, 8),
    maxWritesPerKey: logUniform(stream('max-writes-per-key'), 8, 256),
  };
  // Optimistic transactions lock only at commit, so they may also read without FOR UPDATE.
  if (generated.txnMode === 'optimistic' && (pins.txnMode ?? 'optimistic') === 'optimistic') {
    generated.readLock = pick(stream('read-lock'), ['none', 'for-update']);
  }
  return generated;
}

function mayBeLong({ case: name, hasReaders }: SeedFeatures): boolean {
  return !hasReaders && !capabilitiesOf(name).searchesMemory;
}

function generateLength(stream: Streams, swarm: Swarm, features: SeedFeatures): number {
  return mayBeLong(features) && getsLongWaits(stream, swarm)
    ? generateWaitingTime(stream('run-time'), swarm.runTime)
    : generateRunTime(stream('run-time'), swarm.runTime, features.maxStretch);
}

/** A run in which one of the cluster's timers can expire. Each is as likely to be the longest. */
function generateWaitingTime(rng: Rng, { fromUs, toUs }: RunTimeRange): number {
  return Math.max(fromUs, Math.min(toUs, 2 * pick(rng, TIMERS_US)));
}

/**
 * Half of the runs are short, with the same amount of work, so that transactions conflict. Long
 * runs give elections, leases and timeouts time to occur.
 */
function generateRunTime(rng: Rng, { fromUs, toUs }: RunTimeRange, maxStretch: number): number {
  const stretch = rng.chance(1, 2) ? Math.min(16, maxStretch) : maxStretch;
  const generatedUs = logUniform(rng, fromUs, Math.min(toUs, stretch * fromUs));
  return Math.max(fromUs, generatedUs - (generatedUs % SECOND_US));
}
