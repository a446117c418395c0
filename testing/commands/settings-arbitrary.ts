import fc from 'fast-check';
import { CASES, type CaseName } from '../../cases/index.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { JEPSEN_NEMESES } from '../../nemesis/jepsen.ts';
import { CASE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { SETTING_LIST, type SettingName } from '../../runner/settings/settings.ts';

const SWITCH = ['on', 'off'];
const NODES = ['1', '2', '3', '4', '5', '7', '64'];
const DELAYS = ['1s', '10s', '10m', '10000h'];
const SIZES = ['1', '1KB', '64KB', '1MB', '8191TB'];

/**
 * Values of every setting, with the ends of its range. `words`: those that its parser lists. The
 * numbers of accounts and clients stop short of theirs, which take minutes.
 */
const VALUES: Readonly<Record<SettingName, readonly string[] | 'words'>> = {
  runTimeUs: ['1ms', '50ms', '1s', '2s', '5s', '15s', '40s', '90s', '20m'],
  nemeses: ['none', ...[...NEMESES, ...JEPSEN_NEMESES].map(({ name }) => name)],
  excludedNemeses: ['pause', 'random_kill,reset'],
  nemesisMode: 'words',
  seed: ['0', '1', '2', '3', '18446744073709551615'],
  preset: 'words',
  scaleDenominator: ['1', '1/2', '1/8', '1/256', '1/1024', '1/1048576'],
  tidb: NODES,
  tikv: NODES,
  pd: NODES,
  maxReplicas: ['1', '2', '5', '7'],
  profile: 'words',
  asyncCommit: SWITCH,
  onePhaseCommit: SWITCH,
  gcLifeTimeUs: DELAYS,
  splitMergeIntervalUs: DELAYS,
  maxStoreDownTimeUs: DELAYS,
  memQuotaBytes: SIZES,
  oomAction: 'words',
  rateLimitAction: SWITCH,
  executorConcurrency: ['1', '2', '256'],
  tmpStorage: SWITCH,
  tmpStorageQuotaBytes: SIZES,
  serverMemoryLimit: ['0', '1%', '99%', ...SIZES],
  onPanic: 'words',
  knownPanic: 'words',
  // The cluster is to be simulated and healthy.
  bugs: [],
  target: [],
  base: [],
  passwordFile: [],
  out: [],
  logFiles: [],
  tmpStoragePaths: [],
  statusAddresses: [],
  expectedFindings: [],
  required: [],
  tidbSwitches: [],
  rows: ['1000', '2K'],
  onCancel: ['continue'],
  accounts: ['2', '3', '50', '1000'],
  ledgerAgeUs: ['0s', '1us', '1m'],
  concurrency: ['1', '2', '5', '20', '100'],
  intervalUs: ['1us', '100ms', '1m', '10000h'],
  transfersPerSecond: ['0.000000001', '0.1', '10', '999999999'],
  thinkUs: ['0s', '1us', '30s', '10m', '1h'],
  txnMode: 'words',
  txnStyles: 'words',
  tableFeatures: 'words',
  primaryKey: 'words',
  verifyFrom: 'words',
  memoryMix: ['sort=1', 'sort=1,join=1,aggregate=1,distinct=1'],
  quotaProbe: SWITCH,
  serverLimitProbe: SWITCH,
  search: 'words',
  scripts: ['none'],
  isolation: 'words',
  readLock: 'words',
  followerRead: SWITCH,
  keyCount: ['1', '2', '10000'],
  maxTxnLength: ['1', '100'],
  maxWritesPerKey: ['1', '2', '10000'],
};

/** Their defaults are random or take long. Any other setting is in one run of four. */
const ALWAYS: readonly SettingName[] = ['runTimeUs', 'seed', 'nemeses', 'accounts', 'concurrency'];

/** A built-in case, and values of flags by the names of their settings. */
export type DrawnRun = { readonly case: CaseName } & {
  readonly [name in SettingName]?: string | undefined;
};

export const ANY_RUN: fc.Arbitrary<DrawnRun> = fc
  .constantFrom<CaseName>(...(Object.keys(CASES) as CaseName[]), 'ledger', 'ledger')
  .chain((name) => fc.record(flagsOf(name)).map((flags) => ({ case: name, ...flags })))
  .map(withBoundedWork)
  // Most of these would only be refused.
  .map((run) => ({ ...run, tikv: run.tikv ?? run.maxReplicas }));

function flagsOf(caseName: CaseName): Record<string, fc.Arbitrary<string | undefined>> {
  const foreign: readonly string[] = CASE_SETTINGS.filter(
    (name) => !CASES[caseName].takes.some((taken) => taken === name),
  );
  const entries = SETTING_LIST.flatMap(([name, { scalar }]) => {
    const listed = VALUES[name];
    const values = listed === 'words' ? (scalar.words ?? []) : listed;
    if (values.length === 0 || foreign.includes(name)) return [];
    const absent = { arbitrary: fc.constant(undefined), weight: ALWAYS.includes(name) ? 0 : 3 };
    return [[name, fc.oneof(absent, { arbitrary: fc.constantFrom(...values), weight: 1 })]];
  });
  return Object.fromEntries(entries);
}

/** Only short runs may be unpaced, so that none takes more than seconds. */
function withBoundedWork(drawn: DrawnRun): DrawnRun {
  const isCostly = drawn.case === 'generated-sql' || drawn.case === 'memory';
  const isLarge = [drawn.tidb, drawn.tikv, drawn.pd].includes('64');
  // Clients that never succeed or think for long keep a run going far beyond its run time.
  const isExtended =
    ['1', '1KB'].includes(drawn.memQuotaBytes ?? '') ||
    drawn.scaleDenominator === '1/1048576' ||
    ['10m', '1h'].includes(drawn.thinkUs ?? '');
  const run = {
    ...drawn,
    ...((isCostly || isExtended) && Number(drawn.concurrency) > 2 && { concurrency: '2' }),
    ...((isCostly || isLarge || drawn.concurrency === '100') &&
      ['40s', '90s', '20m'].includes(drawn.runTimeUs ?? '') && { runTimeUs: '1s' }),
  };
  if (run.runTimeUs?.endsWith('ms')) return run;
  const isLong = run.runTimeUs === '20m';
  const isSlow = Number(run.transfersPerSecond) < 1;
  const verifiesOften = run.case === 'ledger' && !['1m', '10000h'].includes(run.intervalUs ?? '');
  return {
    ...run,
    ...(!isSlow && { transfersPerSecond: isLong ? '0.1' : '5' }),
    ...(verifiesOften && { intervalUs: isLong ? '1m' : '2s' }),
  };
}
