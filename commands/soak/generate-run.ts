import { type CaseName, PRIMARY_KEYS, VERIFY_FROM } from '../../cases/index.ts';
import { PROFILES } from '../../cluster/shared/profiles.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { onTarget } from './generate-on-target.ts';
import type { SoakPlan } from './soak-folder.ts';
import { generateSettings, MEBIBYTE, pick, type Swarm } from './swarm.ts';
import type { RunTimeRange } from './swarm-run-time.ts';

/** The case name of a soak that runs every case. */
export const ALL_CASES = 'all';

type Turn = CaseName | 'posting' | 'memory';

/**
 * Seeds rotate through these, so that a few seeds cover every case. The length is prime, so that
 * every shard gets all of them. The ledger has the most settings and appears in two forms:
 * `posting` is write-heavy, `memory` reads a large table with little memory.
 */
const CASE_ROTATION: readonly Turn[] = [
  'bank',
  'posting',
  'list-append',
  'memory',
  'register',
  'posting',
  'rw-register',
  'long-fork',
  'memory',
  'bank2',
  'posting',
  'monotonic',
  'memory',
  'pbank',
  'posting',
  'sequential',
  'memory',
];

/** Approximate total of accounts read by all verifications of one ledger run. */
const ACCOUNTS_READ = 20_000;
/** Maximum number of verifications in one ledger run. */
const VERIFICATIONS = 200;
/** PD's shuffle schedulers run every 10 ms, which is too costly in runs longer than this. */
const SCHEDULER_RUN_MAX_US = 120 * SECOND_US;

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

/** Nemeses added after 0.1.0. */
export const LATER_NEMESES: readonly string[] = ['far_node', 'reset', 'storm', 'region-shuffle'];

const GENERATED_SQL = 'generated-sql';
/** An operation of generated SQL costs as much as several transfers. */
const SQL_OPERATIONS = { least: 30, most: 120 };

/** Whether a soak of this name generates every setting, including the load. */
export function generatesLoad(name: string): boolean {
  return name === ALL_CASES || name === GENERATED_SQL;
}

export function optionsOfSeed(seed: string, { case: name, swarm }: SoakPlan): RunOptions {
  const { application, pins } = swarm;
  if (application !== undefined) {
    const { runTimeUs = 0 } = generateSettings(seed, swarm);
    return resolveOptions(name, { ...pins, runTimeUs }, () => seed, application);
  }
  const generated = generatesLoad(name)
    ? generateAnyCase(seed, swarm, name === ALL_CASES ? turnOf(seed) : GENERATED_SQL)
    : { case: name, settings: generateForCase(seed, swarm) };
  if (pins.target !== undefined) return onTarget(seed, generated, swarm);
  return resolveOptions(generated.case, generated.settings, () => seed);
}

/** Settings for a soak of one case. A soak started by 0.1.0 keeps its original generator. */
function generateForCase(seed: string, swarm: Swarm): Settings {
  const settings = generateSettings(seed, swarm);
  return swarm.draws === undefined
    ? settings
    : { ...settings, ...generateFaults(seed, settings, swarm) };
}

/**
 * Three seeds in four get a storm, some with other nemeses as well. The others' faults last
 * minutes, so in a short run they rarely end while clients are still active.
 */
function generateFaults(
  seed: string,
  { nemeses = [], runTimeUs = 0 }: Settings,
  { pins, nemeses: all }: Swarm,
): Settings {
  if (pins.nemeses !== undefined || !all.includes('storm')) return {};
  const isLeftOut = (name: string): boolean =>
    name === 'storm' ||
    name === 'region-shuffle' ||
    (runTimeUs > SCHEDULER_RUN_MAX_US && name.endsWith('-scheduler'));
  const others = nemeses.filter((name) => !isLeftOut(name));
  const rng = new Rng(seed, 'draw/faults');
  const mix = pick(rng, ['none', 'others', 'storm', 'storm', 'storm', 'storm', 'both', 'both']);
  // Without it, regions never change in a short run.
  const shuffle = rng.chance(1, 2) && all.includes('region-shuffle') ? ['region-shuffle'] : [];
  if (mix === 'none') return { nemeses: shuffle };
  if (mix === 'others') return { nemeses: [...others, ...shuffle] };
  const storm = { nemeses: ['storm', ...(mix === 'storm' ? [] : others), ...shuffle] };
  return pins.nemesisMode === undefined ? { ...storm, nemesisMode: 'overlap' } : storm;
}

/** An undefined setting takes the default of the version or the preset. */
type Generated = { -readonly [K in keyof Settings]: Settings[K] | undefined };

function turnOf(seed: string): Turn {
  return CASE_ROTATION[Number(BigInt(seed) % BigInt(CASE_ROTATION.length))] ?? 'posting';
}

/** Generates a cluster, and a load that takes about one CPU second. */
function generateAnyCase(
  seed: string,
  swarm: Swarm,
  due: Turn,
): { readonly case: CaseName; readonly settings: Settings } {
  const stream = (label: string): Rng => new Rng(seed, `draw/${label}`);
  const { pins } = swarm;
  const profile =
    pins.profile ?? (due === 'memory' ? 'v8.5.0' : pick(stream('profile'), WEIGHTED_PROFILES));
  // Before v7.6 every quota breach panics. That is a known failure, so it is not generated.
  const cancels = PROFILES[profile].memory.quotaError === 'typed';
  const turn = due === 'memory' && !cancels ? 'posting' : due;
  const isLedger = turn === 'posting' || turn === 'memory';
  const base = generateSettings(seed, { ...swarm, pins: { ...pins, profile } });
  const runTimeUs = generateRunTime(stream('run-time'), swarm.runTime, turn === 'memory');
  const accounts = logUniform(stream('accounts'), 4, isLedger ? 1000 : 300);
  // Each posting reads the history of its accounts, which grows with every posting.
  const most = isLedger ? POSTINGS_PER_ACCOUNT * accounts : Number.POSITIVE_INFINITY;
  const work = Math.min(most, logUniform(stream('work'), 100, 900));
  const scale = pick(stream('scale'), [1, 16, 64, 128, cancels ? 1024 : 128]);
  const longest = Math.min(runTimeUs / 8, 30 * SECOND_US);
  const generated: Generated = {
    ...base,
    ...generateFaults(seed, { ...base, runTimeUs }, swarm),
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
    ...generateTransactions(stream),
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
  if (turn === 'memory') Object.assign(generated, generateMemory(stream, generated, pins));
  else
    Object.assign(generated, {
      memoryMix: undefined,
      serverMemoryLimit: undefined,
      quotaProbe: cancels ? 'on' : 'off',
    });
  if (turn === GENERATED_SQL) Object.assign(generated, generateSqlLoad(stream, runTimeUs));
  const least = minQuotaBytes({ ...generated, ...pins });
  const quota = generated.memQuotaBytes ?? 2 ** 30 / (generated.scaleDenominator ?? 1);
  if (isLedger && quota < least) generated.memQuotaBytes = least;
  const set = Object.entries({ ...generated, ...pins }).filter(([, value]) => value !== undefined);
  return { case: isLedger ? 'ledger' : turn, settings: Object.fromEntries(set) };
}

/** Few clients, so that each has time to change its tables. They set their own quotas. */
function generateSqlLoad(stream: (label: string) => Rng, runTimeUs: number): Generated {
  const operations = logUniform(stream('sql-work'), SQL_OPERATIONS.least, SQL_OPERATIONS.most);
  return {
    concurrency: pick(stream('sql-clients'), [1, 2, 2, 3]),
    transfersPerSecond: Number(((operations * SECOND_US) / runTimeUs).toPrecision(2)),
    scaleDenominator: pick(stream('sql-scale'), [1, 16, 64, 128]),
    memQuotaBytes: undefined,
  };
}

/** The transaction mode, the commit protocol, and the shape of key-value transactions. */
function generateTransactions(stream: (label: string) => Rng): Generated {
  const generated: Generated = {
    txnMode: pick(stream('txn-mode'), ['pessimistic', 'pessimistic', 'pessimistic', 'optimistic']),
    asyncCommit: pick(stream('async-commit'), ['on', 'off']),
    onePhaseCommit: pick(stream('one-phase-commit'), ['on', 'off']),
    keyCount: logUniform(stream('key-count'), 2, 24),
    maxTxnLength: logUniform(stream('max-txn-length'), 1, 8),
    maxWritesPerKey: logUniform(stream('max-writes-per-key'), 8, 256),
  };
  // Optimistic transactions lock only at commit, so they may also read without FOR UPDATE.
  if (generated.txnMode === 'optimistic') {
    generated.readLock = pick(stream('read-lock'), ['none', 'for-update']);
  }
  return generated;
}

/**
 * A large, mostly static table, with readers that exceed either the query quota or the server
 * limit. Half of the tables span several regions, so that coprocessor responses queue up.
 */
function generateMemory(
  stream: (label: string) => Rng,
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
  const { serverLimit } = PROFILES[profile ?? 'v8.5.0'].memory;
  if (serverLimit !== 'none' && stream('limit').chance(2, 5)) {
    const isSerial = (pins.executorConcurrency ?? memory.executorConcurrency) === 1;
    return {
      ...memory,
      accounts: 2500,
      scaleDenominator: 1024,
      // The limit applies per node, so the queries have to share one.
      tidb: 1,
      memQuotaBytes: undefined,
      serverMemoryLimit: pick(stream('server'), SERVER_LIMITS[isSerial ? 'serial' : 'parallel']),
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
 * limit below the need of one query cancels every verification. With the idle heap, that need is
 * 1 MiB with one executor worker and 2 MiB with several, each of which has its own hash table.
 */
const SERVER_LIMITS = { serial: ['1280KB', '8%'], parallel: ['2304KB', '14%'] } as const;

/**
 * The smallest quota under which a verification completes; one that is always cancelled tests
 * nothing. It needs a little over 0.5 KiB per account, and must fit entirely if it cannot spill,
 * or if it is a stale read, which cannot be repeated in parts.
 */
function minQuotaBytes(settings: Generated): number {
  const { accounts = 0, tmpStorage, tmpStorageQuotaBytes, verifyFrom } = settings;
  const canSpill = tmpStorage !== 'off' && (tmpStorageQuotaBytes ?? MEBIBYTE) >= MEBIBYTE;
  return (canSpill && verifyFrom !== 'stale' ? Math.ceil(accounts / 2) : accounts) * 1024;
}

const WEIGHTED_PROFILES = ['v8.5.0', 'v8.5.0', 'v8.5.0', 'v6.5.0', 'v5.5.0-nightly'] as const;

/**
 * Half of the runs are short, with the same amount of work, so that transactions conflict. Long
 * runs give elections, leases and timeouts time to occur. Runs with readers are always short,
 * because readers are busy throughout.
 */
function generateRunTime(rng: Rng, { fromUs, toUs }: RunTimeRange, readers: boolean): number {
  const isShort = rng.chance(1, 2) || readers;
  const generatedUs = logUniform(
    rng,
    fromUs,
    isShort ? Math.min(toUs, (readers ? 4 : 16) * fromUs) : toUs,
  );
  return Math.max(fromUs, generatedUs - (generatedUs % SECOND_US));
}

/** An integer in the range, with each doubling equally likely. */
function logUniform(rng: Rng, from: number, to: number): number {
  let doublings = 0;
  while (from * 2 ** (doublings + 1) <= to) doublings++;
  const least = from * 2 ** rng.nextInt(doublings + 1);
  return Math.min(to, least + rng.nextInt(least));
}
