import type { SettingName } from '../../runner/settings/settings.ts';

/** The script that `--scripts` names, in the folder of the test. */
export const SCRIPT = {
  name: 'parcels.sql',
  text: [
    'CREATE TABLE parcel (id INT PRIMARY KEY, depot VARCHAR(8));',
    "INSERT INTO parcel VALUES (1, 'north'), (2, 'south'), (3, 'north');",
    'SELECT depot, COUNT(*) FROM parcel GROUP BY depot ORDER BY 2;',
  ].join('\n'),
};

/** These two say where a run goes and where it is saved, which a test chooses itself. */
export type PairedSetting = Exclude<SettingName, 'target' | 'out'>;

/** The first value meets every other setting. The others meet every case, version and place. */
export const VALUES: Readonly<Record<PairedSetting, readonly [string, ...string[]]>> = {
  runTimeUs: ['3s', '7s'],
  nemeses: ['pause', 'none', 'schema_changes'],
  excludedNemeses: ['pause', 'random_kill'],
  nemesisMode: ['overlap'],
  seed: ['7', '8'],
  preset: ['hot', 'oom'],
  scaleDenominator: ['1/512', '1/256'],
  tidb: ['1', '3'],
  tikv: ['4', '1'],
  pd: ['1', '5'],
  maxReplicas: ['1', '3'],
  profile: ['v5.5.0-nightly', 'v6.5.0'],
  asyncCommit: ['off', 'on'],
  onePhaseCommit: ['off', 'on'],
  tidbSwitches: ['tidb_enable_dist_task=off'],
  gcLifeTimeUs: ['20s'],
  splitMergeIntervalUs: ['2s'],
  maxStoreDownTimeUs: ['2s'],
  memQuotaBytes: ['8MB'],
  oomAction: ['log'],
  rateLimitAction: ['on', 'off'],
  executorConcurrency: ['1', '8'],
  tmpStorage: ['off'],
  tmpStorageQuotaBytes: ['1MB'],
  serverMemoryLimit: ['0', '60%'],
  onPanic: ['finish'],
  knownPanic: ['expect'],
  bugs: ['tso.windowTooLong'],
  base: ['v8.5.0'],
  passwordFile: [SCRIPT.name],
  logFiles: [SCRIPT.name],
  tmpStoragePaths: ['.'],
  statusAddresses: ['127.0.0.1:1'],
  expectedFindings: ['tso.window'],
  required: ['faults'],
  rows: ['1M', '2M'],
  accounts: ['300', '40'],
  ledgerAgeUs: ['5m', '1m'],
  concurrency: ['3', '7'],
  intervalUs: ['1s', '3s'],
  onCancel: ['fail'],
  transfersPerSecond: ['9', '1'],
  thinkUs: ['300ms', '1s'],
  txnMode: ['optimistic', 'pessimistic'],
  primaryKey: ['clustered', 'nonclustered'],
  verifyFrom: ['follower', 'stale'],
  memoryMix: ['sort=1', 'aggregate=1'],
  quotaProbe: ['off', 'on'],
  serverLimitProbe: ['on', 'off'],
  search: ['full', 'basic'],
  scripts: [SCRIPT.name, 'none'],
  txnStyles: ['savepoint', 'prepared'],
  tableFeatures: ['index', 'none'],
  isolation: ['read-committed', 'repeatable-read'],
  readLock: ['none', 'for-update'],
  followerRead: ['on', 'off'],
  keyCount: ['2', '30'],
  maxTxnLength: ['1', '9'],
  maxWritesPerKey: ['2', '200'],
};

/**
 * Limits, policies and choices among code paths, which change a run only once something reaches
 * them. A pair need only pass them to its run. `setting-fates.property.system.test.ts` has a run that
 * each of them changes.
 */
export const MAY_STAY_DORMANT: ReadonlySet<SettingName> = new Set([
  'excludedNemeses',
  'nemesisMode',
  'scaleDenominator',
  'profile',
  'asyncCommit',
  'onePhaseCommit',
  'gcLifeTimeUs',
  'splitMergeIntervalUs',
  'maxStoreDownTimeUs',
  'memQuotaBytes',
  'oomAction',
  'rateLimitAction',
  'executorConcurrency',
  'tmpStorage',
  'tmpStorageQuotaBytes',
  'serverMemoryLimit',
  'search',
  'onPanic',
  'knownPanic',
  'onCancel',
  'expectedFindings',
  'required',
]);
