/**
 * The single table of a run's settings. The flags, the keys of `harness.config.yaml`, their
 * validation, their fates and the help text are all derived from it.
 */

import { formatCommand } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { ISOLATION_LEVELS, PRIMARY_KEYS, READ_LOCKS, VERIFY_FROM } from '../../cases/index.ts';
import { SEARCHES } from '../../cases/memory/search-profile.ts';
import { TXN_STYLES } from '../../cases/shared/styles/index.ts';
import { TXN_MODES } from '../../cases/shared/txn-mode.ts';
import { TABLE_FEATURES } from '../../cases/shared/workload-table.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { NEMESIS_MODES } from '../../nemesis/plan/plan.ts';
import { FINDING_KINDS } from '../../rules/identity.ts';
import { SITUATION_NAMES, type SituationName } from '../../rules/situations.ts';
import { isEntry } from '../signatures/entry.ts';
import { ownAddress } from './address.ts';
import { SWITCH_SETTING } from './dimensions.ts';
import {
  BYTES,
  durationOf,
  MEMORY_LIMIT,
  MEMORY_MIX,
  oneOf,
  RATE,
  SCALE,
  type Scalar,
  SEED,
  SWITCH,
  someText,
  TABLE_SIZE,
  wholeNumber,
} from './scalar.ts';
import { many, NAMES, one, type Setting } from './setting.ts';
import {
  BACKGROUND,
  BUILT,
  CASE,
  COMMIT,
  EVIDENCE,
  EXISTING,
  FAULTS,
  GLOBAL_MEMORY,
  NODES,
  OPTIMISTIC_LEVEL,
  SIMULATED,
  STARTED,
  TIDB_CASE,
  WITHOUT_FOLLOWERS,
} from './setting-scopes.ts';
import { TIDB_VERSION } from './tidb-version.ts';

const NOT_AN_ADDRESS = /^(?:kubernetes:|processes:)./;
const MAY_BE_ADDRESS = /[@=\s]|:(?!\d*$)/;

/** Target of a run: the simulation, existing servers, or processes started here. */
export const TARGET: Scalar<string> = {
  expected:
    'sim, local, mysql://user@host:port, kubernetes:<namespace>/<cluster> or processes:<file>',
  placeholder: '<where>',
  words: ['sim', 'local'],
  parse(text) {
    if (text === 'sim' || text === 'local' || NOT_AN_ADDRESS.test(text)) return text;
    // The message for an invalid value would repeat a password.
    return MAY_BE_ADDRESS.test(text) ? ownAddress(text) : undefined;
  },
};

/** The shortest allowed run time, µs. Shrunk runs can be very short. */
export const SHORTEST_RUN_US = 1000;
/**
 * Maximum number of nodes of one kind. More would only slow down the single-threaded simulation.
 */
const NODES_MAX = 64;
const NODE_COUNT = wholeNumber(1, NODES_MAX);

/** TiDB stops renewing the locks of a transaction after an hour (`max-txn-ttl`). */
const THINK_MAX_US = 3600 * SECOND_US;

const BACKGROUND_DELAY: Scalar<number> = {
  ...durationOf(SECOND_US),
  expected: 'a duration of at least 1s, such as 30s or 10m',
};

/** The name of a finding's folder is accepted too. */
const SIGNATURES: Scalar<string> = {
  ...NAMES,
  expected: `a signature as a failed run prints it, which begins with its kind (${FINDING_KINDS.join(', ')}) or its rule, or ${KNOWN_DEFECTS}`,
  parse: (text) => (isEntry(text) || text === KNOWN_DEFECTS ? text : undefined),
};

const SITUATION: Scalar<SituationName> = {
  expected: `a situation that ${formatCommand('list', ['situations'])} prints`,
  placeholder: '<a,b,…>',
  words: SITUATION_NAMES,
  parse: (text) => SITUATION_NAMES.find((name) => name === text),
};

/** Key in the file, kind of value, help, and where it takes effect. The order is that of the help text. */
export const SETTINGS = {
  runTimeUs: one(
    'run-time',
    durationOf(SHORTEST_RUN_US),
    'duration of the phase with faults, in virtual time, such as 6h',
  ),
  nemeses: many('nemesis', 'faults to inject, see: wavetank list nemeses; none: no faults', {
    ...FAULTS,
    neutral: 'none',
  }),
  excludedNemeses: many(
    'exclude-nemesis',
    'never use these nemeses, also not as a part of mix',
    FAULTS,
  ),
  nemesisMode: one(
    'nemesis-mode',
    oneOf(NEMESIS_MODES),
    'round-robin: nemeses take turns; overlap: all run concurrently',
    FAULTS,
  ),
  seed: one('seed', SEED, '64-bit number; the same seed gives the same run', {
    application: 'from any file',
  }),
  preset: one(
    'preset',
    oneOf(['oom', 'hot']),
    'oom: model of TiDB issue 32624; hot: few accounts, no pauses, for concurrency bugs',
    { value: '<name>' },
  ),
  scaleDenominator: one(
    'cluster.scale',
    SCALE,
    'run at 1/N scale: data, memory and quotas; N is a power of two',
    { needsLedgerOnServers: true, neutral: '1' },
  ),
  tidb: one('cluster.tidb', NODE_COUNT, 'number of TiDB nodes', {
    ...NODES,
    flag: 'tidb-replicas',
  }),
  tikv: one('cluster.tikv', NODE_COUNT, 'number of TiKV stores', {
    ...NODES,
    flag: 'tikv-replicas',
  }),
  pd: one('cluster.pd', NODE_COUNT, 'number of PD members', { ...NODES, flag: 'pd-replicas' }),
  maxReplicas: one(
    'cluster.max-replicas',
    wholeNumber(1, 7),
    'max-replicas: replicas of each region; more than 3 need as many stores',
    { targets: BUILT },
  ),
  profile: one(
    'cluster.tidb-version',
    TIDB_VERSION,
    'TiDB version to simulate, see: wavetank list versions; with --target=local, one that TiUP has installed',
    { targets: BUILT, isSized: true, application: 'from any file' },
  ),
  asyncCommit: one(
    'cluster.async-commit',
    SWITCH,
    'tidb_enable_async_commit: acknowledge a commit once all of its rows are prewritten',
    { ...COMMIT, variable: 'tidb_enable_async_commit' },
  ),
  onePhaseCommit: one(
    'cluster.one-phase-commit',
    SWITCH,
    'tidb_enable_1pc: commit a single-region transaction in one phase',
    { ...COMMIT, variable: 'tidb_enable_1pc' },
  ),
  tidbSwitches: {
    ...many(
      'cluster.tidb-switches',
      'with --target=local: global switches for transactions and DDL, such as tidb_enable_metadata_lock=off',
      { group: 'servers', targets: STARTED, value: '<name=on,…>' },
    ),
    scalar: SWITCH_SETTING,
  },
  gcLifeTimeUs: one(
    'cluster.gc-life-time',
    BACKGROUND_DELAY,
    "tidb_gc_life_time and tidb_gc_run_interval; may be below TiDB's minimum of 10m",
    BACKGROUND,
  ),
  splitMergeIntervalUs: one(
    'cluster.split-merge-interval',
    BACKGROUND_DELAY,
    'split-merge-interval: time after a split before PD merges a small region',
    BACKGROUND,
  ),
  maxStoreDownTimeUs: one(
    'cluster.max-store-down-time',
    BACKGROUND_DELAY,
    "max-store-down-time: time without a heartbeat before PD replaces a store's peers",
    BACKGROUND,
  ),
  memQuotaBytes: one(
    'memory.quota',
    BYTES,
    'tidb_mem_quota_query: memory limit of a statement, such as 16MB',
    { group: 'memory', variable: 'tidb_mem_quota_query', needsTidb: true, flag: 'mem-quota' },
  ),
  oomAction: one(
    'memory.oom-action',
    oneOf(['cancel', 'log']),
    'tidb_mem_oom_action: cancel or log a statement that exceeds its quota',
    { ...GLOBAL_MEMORY, variable: 'tidb_mem_oom_action' },
  ),
  rateLimitAction: one(
    'memory.rate-limit-action',
    SWITCH,
    'tidb_enable_rate_limit_action: throttle table readers before spilling or cancelling',
    { ...GLOBAL_MEMORY, variable: 'tidb_enable_rate_limit_action' },
  ),
  executorConcurrency: one(
    'memory.executor-concurrency',
    wholeNumber(1, 256),
    'tidb_executor_concurrency: number of workers per operator',
    { ...GLOBAL_MEMORY, variable: 'tidb_executor_concurrency' },
  ),
  tmpStorage: one(
    'memory.tmp-storage',
    SWITCH,
    'tidb_enable_tmp_storage_on_oom: let operators spill to disk',
    { ...GLOBAL_MEMORY, variable: 'tidb_enable_tmp_storage_on_oom' },
  ),
  tmpStorageQuotaBytes: one(
    'memory.tmp-storage-quota',
    BYTES,
    'tmp-storage-quota: disk limit for all spills of a TiDB node',
    { ...GLOBAL_MEMORY, isSized: true },
  ),
  serverMemoryLimit: one(
    'memory.server-limit',
    MEMORY_LIMIT,
    'tidb_server_memory_limit: memory limit of a TiDB node, 80% or 1GB; 0: no limit',
    {
      ...GLOBAL_MEMORY,
      variable: 'tidb_server_memory_limit',
      isSized: true,
      flag: 'server-memory-limit',
    },
  ),
  onPanic: one(
    'memory.on-panic',
    oneOf(['continue', 'finish']),
    'after a session panic: continue until the run time ends, or heal and check immediately',
    { group: 'memory', value: '<continue|finish>' },
  ),
  knownPanic: one(
    'memory.known-panic',
    oneOf(['fail', 'expect']),
    'the quota panic of TiDB before v6.5.4 and v7.1: fail the run or the soak, or expect and count it',
    { group: 'memory', value: '<fail|expect>' },
  ),
  bugs: many('bugs', 'seeded defects to enable, as name or name@2h, see: wavetank list bugs', {
    targets: SIMULATED,
    application: 'from any file',
    flag: 'bug',
  }),
  target: one(
    'target',
    TARGET,
    'sim; local to start a real cluster; or mysql://user@host:port, kubernetes:<namespace>/<cluster> ' +
      'or processes:<file>',
    { group: 'servers' },
  ),
  base: one(
    'base',
    someText('a binary, a folder or a version'),
    'with --target=local: repeat each finding on this TiDB, and fail only for a regression; ' +
      'a tidb-server, its folder, or a version that TiUP has installed',
    { group: 'servers', targets: STARTED, value: '<build>' },
  ),
  passwordFile: one(
    'password-file',
    someText('a file'),
    'file with the password of the user in --target; or set WAVETANK_PASSWORD',
    { group: 'servers', targets: EXISTING },
  ),
  logFiles: many('log', 'tidb.log of each existing TiDB in --target, to check for panics', {
    ...EVIDENCE,
    value: '<file,…>',
  }),
  tmpStoragePaths: many(
    'tmp-storage-path',
    'that folder of each existing TiDB, to check for leaked files',
    { ...EVIDENCE, value: '<folder,…>' },
  ),
  statusAddresses: many(
    'status-address',
    'status port of each existing TiDB, to check for hangs, leaked goroutines and untracked memory',
    { ...EVIDENCE, value: '<host:port,…>' },
  ),
  expectedFindings: {
    ...many(
      'expected-findings',
      `failures that are shown, but do not fail a run: the signatures that a result prints, or ${KNOWN_DEFECTS}`,
      { application: 'from any file' },
    ),
    scalar: SIGNATURES,
  },
  required: {
    ...many(
      'require',
      'situations that must arise, or else the result is unknown; see: wavetank list situations',
    ),
    scalar: SITUATION,
  },
  out: one('out', someText('a folder'), 'the results folder, for all runs and soaks', {
    application: 'from any file',
    value: '<folder>',
  }),
  rows: one(
    'ledger.rows',
    TABLE_SIZE,
    'ledger: rows of the table in production, such as 50M; accounts and memory sizes are then those of production too',
    { ...CASE, needsOneCase: true },
  ),
  accounts: one('ledger.accounts', TABLE_SIZE, 'ledger and banks: number of accounts', CASE),
  ledgerAgeUs: one(
    'ledger.age',
    durationOf(0),
    'ledger: start with the table that so much time of transfers leaves, such as 5h',
    { ...CASE, needsOneCase: true, flag: 'ledger-age' },
  ),
  concurrency: one('ledger.concurrency', wholeNumber(1, 10_000), 'number of concurrent clients', {
    ...CASE,
    application: 'when named',
  }),
  intervalUs: one(
    'ledger.interval',
    durationOf(1),
    'ledger: pause between two verifications',
    CASE,
  ),
  onCancel: one(
    'ledger.on-cancel',
    oneOf(['continue', 'fail']),
    'ledger: when a memory limit ends a verification, continue or fail the run',
    {
      ...TIDB_CASE,
      value: '<continue|fail>',
      conflicts: [
        {
          values: ['fail'],
          with: { 'server-limit-probe': 'on' },
          reason: 'that probe gets verifications killed on purpose',
          isRefused: true,
        },
      ],
    },
  ),
  transfersPerSecond: one(
    'ledger.transfers-per-second',
    RATE,
    'transactions started per second, over all clients',
    CASE,
  ),
  thinkUs: one(
    'ledger.think-time',
    durationOf(0, THINK_MAX_US),
    'maximum pause of a client before a statement; one statement in sixteen is delayed',
    CASE,
  ),
  txnMode: one(
    'ledger.txn-mode',
    oneOf(TXN_MODES),
    'transaction mode; mixed: both at once',
    TIDB_CASE,
  ),
  primaryKey: one(
    'ledger.primary-key',
    oneOf(PRIMARY_KEYS),
    'clustered, nonclustered, or default (the TiDB version decides)',
    { ...TIDB_CASE, value: '<kind>' },
  ),
  verifyFrom: one(
    'ledger.verify-from',
    oneOf(VERIFY_FROM),
    'ledger: replicas that serve verifications; stale: any replica, 5 s behind',
    {
      ...TIDB_CASE,
      conflicts: [{ ...WITHOUT_FOLLOWERS, values: ['follower', 'leader-and-follower'] }],
      value: '<replicas>',
    },
  ),
  memoryMix: one(
    'ledger.memory-mix',
    MEMORY_MIX,
    'ledger: add heavy clients; weights of sort, join, merge-join, aggregate, distinct, write',
    TIDB_CASE,
  ),
  quotaProbe: one('ledger.quota-probe', SWITCH, 'exceed a memory quota on purpose', {
    ...TIDB_CASE,
    neutral: 'off',
  }),
  serverLimitProbe: one(
    'ledger.server-limit-probe',
    SWITCH,
    'take a TiDB node to its memory limit on purpose, by filling its heap',
    {
      ...TIDB_CASE,
      neutral: 'off',
      feature: 'tidb_server_memory_limit',
      needsDisposable: true,
      conflicts: [
        {
          values: ['on'],
          with: { 'server-memory-limit': '0' },
          reason: 'there is no limit to reach',
        },
      ],
    },
  ),
  search: one(
    'memory.search',
    oneOf(SEARCHES),
    'ledger and memory: full, or basic to search with plain statements only',
    {
      ...TIDB_CASE,
      neutral: 'basic',
      needsDisposable: true,
      conflicts: [
        {
          values: ['full'],
          with: { 'quota-probe': 'off' },
          reason: 'the ledger searches only beside that probe',
        },
      ],
      value: '<full|basic>',
    },
  ),
  scripts: many(
    'memory.scripts',
    "memory: SQL or mysqltest files, or their folders, to run under rising quotas; by default those of TiDB's checkout; none: no scripts",
    { ...CASE, value: '<paths>' },
  ),
  txnStyles: {
    ...many(
      'transactions.txn-styles',
      `ways to run a transaction, mixed at random: ${TXN_STYLES.join(', ')}; or all`,
      {
        ...TIDB_CASE,
        conflicts: [
          OPTIMISTIC_LEVEL,
          { ...WITHOUT_FOLLOWERS, values: ['follower-read'] },
          {
            values: ['quota-cancel'],
            with: { 'oom-action': 'log' },
            reason: 'no statement is cancelled',
          },
        ],
      },
    ),
    scalar: oneOf(TXN_STYLES),
  },
  tableFeatures: {
    ...many(
      'transactions.table-features',
      `additions to the case's table: ${TABLE_FEATURES.join(', ')}; or all`,
      TIDB_CASE,
    ),
    scalar: oneOf(TABLE_FEATURES),
  },
  isolation: one(
    'transactions.isolation',
    oneOf(ISOLATION_LEVELS),
    'isolation level of transactions, in all cases but the ledger',
    {
      ...CASE,
      conflicts: [OPTIMISTIC_LEVEL],
      value: '<level>',
    },
  ),
  readLock: one(
    'transactions.read-lock',
    oneOf(READ_LOCKS),
    'for-update: transactions lock the rows they read before a write; none: plain SELECT',
    CASE,
  ),
  followerRead: one(
    'transactions.follower-read',
    SWITCH,
    'followers serve the reads that take no lock, in the transaction cases',
    { ...TIDB_CASE, neutral: 'off', conflicts: [{ ...WITHOUT_FOLLOWERS, values: ['on'] }] },
  ),
  keyCount: one(
    'transactions.key-count',
    wholeNumber(1, 10_000),
    'list-append and registers: number of keys in use at the same time',
    CASE,
  ),
  maxTxnLength: one(
    'transactions.max-txn-length',
    wholeNumber(1, 100),
    'list-append, rw-register and generated-sql: maximum number of reads and writes per transaction',
    CASE,
  ),
  maxWritesPerKey: one(
    'transactions.max-writes-per-key',
    wholeNumber(1, 10_000),
    'list-append and registers: writes to a key before a new key replaces it',
    CASE,
  ),
} as const;

type Table = typeof SETTINGS;
type ValueOf<S> = S extends { scalar: Scalar<infer T> }
  ? S extends { many: true }
    ? readonly T[]
    : T
  : never;

export type SettingName = keyof Table;

/** Values that were set somewhere; all optional. Times in µs. */
export type Settings = { readonly [K in SettingName]?: ValueOf<Table[K]> };

export const SETTING_LIST = Object.entries(SETTINGS) as [SettingName, Setting<unknown>][];

export function rowOf(name: SettingName): Setting<unknown> {
  return SETTINGS[name];
}

/** The settings for which `read` has a value. It must parse each with the setting's own scalar. */
export function settingsFrom(read: (setting: Setting<unknown>) => unknown): Settings {
  const all = SETTING_LIST.map(([name, setting]) => [name, read(setting)] as const);
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

export function setAmong<Name extends SettingName>(
  names: readonly Name[],
  settings: Settings,
): Pick<Settings, Name> {
  const set = names.filter((name) => settings[name] !== undefined);
  return Object.fromEntries(set.map((name) => [name, settings[name]])) as Pick<Settings, Name>;
}

/** Of a setting with a fixed choice of words, `all` or `none` alone stands for that list. */
export function expandList<T>(
  { words }: Scalar<unknown>,
  items: readonly T[],
): readonly (T | string)[] {
  if (words === undefined || items.length !== 1) return items;
  if (items[0] === 'none') return [];
  return items[0] === 'all' ? words : items;
}

/** A comma-separated list; empty parts are dropped. */
export function splitList(text: string): string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}
