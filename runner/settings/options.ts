import { formatFlags } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import {
  capabilitiesOf,
  LEDGER_PRESETS,
  type LedgerPreset,
  PRESET_SCALES,
} from '../../cases/index.ts';
import { STALENESS_SECONDS } from '../../cases/ledger/ledger-sql.ts';
import type { SqlScript } from '../../cases/memory/scripts/parse-script.ts';
import type { SkippedFile } from '../../cases/memory/scripts/source-file.ts';
import type { Deployment } from '../../cases/shared/case-definition.ts';
import type { BackgroundWork } from '../../cluster/shared/background-work.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { MAX_REPLICAS } from '../../cluster/shared/replicas.ts';
import { APPLICATION_NEMESES } from '../../nemesis/application.ts';
import {
  ANY_SIZE,
  instanceNames,
  type Topology,
  topologyOf,
} from '../../nemesis/faults/targets.ts';
import { ALL_NEMESES, findNemesis } from '../../nemesis/index.ts';
import type { FaultPlan, NemesisMode } from '../../nemesis/plan/plan.ts';
import type { SituationName } from '../../rules/situations.ts';
import { isCodeFile } from './case-name.ts';
import { settingsOfCase } from './case-settings.ts';
import { DEFAULTS, defaultsFor, isFitted } from './defaults.ts';
import { changesSchema } from './dimensions.ts';
import { rejectMissingFeatures, rejectUnsupported } from './fates.ts';
import { sizesOfRows } from './production-sizes.ts';
import { parseDefect } from './seeded-defects.ts';
import {
  BACKGROUND_SETTINGS,
  type CASE_SETTINGS,
  COMMIT_SETTINGS,
  type EVIDENCE_SETTINGS,
  MEMORY_SETTINGS,
  TARGET_SETTINGS,
} from './setting-groups.ts';
import { SETTING_LIST, SETTINGS, type SettingName, type Settings, setAmong } from './settings.ts';
import { oneNamed } from './suggest.ts';
import { type RunTarget, targetOf } from './target.ts';

/** Options of a case that were set explicitly; absent ones come from the preset. Times in µs. */
export type CaseOverrides = Pick<Settings, (typeof CASE_SETTINGS)[number]>;

/** Memory settings that were set explicitly; an absent setting is the version's default. */
type MemoryOverrides = Pick<Settings, (typeof MEMORY_SETTINGS)[number]>;

export type NamedEvidence = Pick<Settings, (typeof EVIDENCE_SETTINGS)[number]>;

/**
 * Everything that decides the trace of a run, with nothing left to a default. Two runs with equal
 * options have equal hashes. Plain JSON.
 */
export interface RunOptions extends NamedEvidence {
  /** Name of a case, or the absolute path of the file that defines it. */
  readonly case: string;
  /** A 64-bit number as a decimal string. */
  readonly seed: string;
  /** Length of the safety phase in virtual µs. */
  readonly runTimeUs: number;
  /**
   * The safety phase ends early, this long after it began; virtual µs. Not the same as a shorter
   * `runTimeUs`, which the clients and the nemeses know beforehand.
   */
  readonly stopAtUs?: number;
  /** Names or files, in the order in which they take turns. */
  readonly nemeses: readonly string[];
  /** Parts of `mix` that are left out. */
  readonly excludedNemeses?: readonly string[];
  /** Whether they take turns or overlap. */
  readonly nemesisMode: NemesisMode;
  readonly preset: LedgerPreset;
  /** N of the scale 1/N. */
  readonly scaleDenominator: number;
  readonly tidb: number;
  readonly tikv: number;
  readonly pd: number;
  /** Replicas of each region; absent: 3, or all stores if there are fewer. */
  readonly maxReplicas?: number;
  readonly profile: ProfileName;
  /** The version of TiUP's binaries that `--target=local` starts; absent: see `findBinaries`. */
  readonly tidbVersion?: string;
  readonly bugs: readonly string[];
  readonly caseOverrides: CaseOverrides;
  readonly memory: MemoryOverrides;
  /** Absent: the version's defaults. */
  readonly commit?: Pick<Settings, (typeof COMMIT_SETTINGS)[number]>;
  /** Absent: the defaults of TiDB and PD. */
  readonly background?: BackgroundWork;
  /** The real servers of the run, without a password; absent: the simulated cluster. */
  readonly target?: string;
  /** The build with which it is compared: an absolute path, or a version of TiUP. */
  readonly base?: string;
  /** Present if its servers are those of that build, as in a repetition. */
  readonly startsBase?: true;
  readonly passwordFile?: string;
  /** The local servers of a memory search, each with its own job; absent: see `jobsFor`. */
  readonly jobs?: number;
  /** Global variables of a local cluster, each as `name=on` or `name=off`. */
  readonly tidbSwitches?: readonly string[];
  /** Signatures of violations that do not fail the run. */
  readonly expectedFindings?: readonly string[];
  /** Situations without which the run is unknown. */
  readonly required?: readonly SituationName[];
  /** The nemeses that the user has named. The run is unknown unless each of them acts. */
  readonly requiredNemeses?: readonly string[];
  /** Why settings that the user has named cannot act, which makes the run unknown. */
  readonly conflicts?: readonly string[];
  /** The keys at the top of the configuration that do not apply to this run. */
  readonly leftOut?: readonly string[];
  /** The nodes of a target; absent: those of the simulated cluster. */
  readonly topology?: Topology;
  /** The processes of an application; absent for any other case. */
  readonly application?: Deployment;
  /** The files of `--scripts` when the run began. A result refers to them only by these. */
  readonly scriptFiles?: readonly ScriptChecksum[];
  /** The other files of their folders at that time. */
  readonly skippedFiles?: readonly SkippedFile[];
  /** Their content. It is saved only if the run has no `scriptFiles`, as those up to 0.11.0. */
  readonly sqlScripts?: readonly SqlScript[];
  /** An explicit plan; absent: generated from the nemeses and the seed. */
  readonly plan?: FaultPlan;
  /** The scenario that `run` was given, from which the result's commands start. */
  readonly scenario?: NamedScenario;
}

export interface ScriptChecksum {
  /** From the working directory of the run. */
  readonly path: string;
  /** Of its text in UTF-8, with line feeds. */
  readonly sha256: string;
}

export interface NamedScenario {
  readonly name: string;
  /** The value of `--config`. */
  readonly config?: string;
  /** The settings of a run with only its name, as flags. */
  readonly flags: Readonly<Record<string, string>>;
}

/** The settings that reach a run's options, by a field of their own or in a group. */
type Connected =
  | keyof RunOptions
  | keyof CaseOverrides
  | keyof MemoryOverrides
  | keyof NonNullable<RunOptions['commit']>
  | (typeof BACKGROUND_SETTINGS)[number];

/**
 * Any other setting would be accepted and then ignored, so it does not compile. `out` only says
 * where results are saved.
 */
({ out: true }) satisfies Record<Exclude<SettingName, Connected>, true>;

const NEMESIS_NAMES = ALL_NEMESES.map(({ name }) => name);

/** The value that stands for an empty list of nemeses or seeded defects. */
export const NONE = 'none';

/**
 * The options of a run. Throws a `UsageError` for a name that does not exist, and for a target that
 * this version cannot run against.
 *
 * @param settings explicit settings; flags already merged over the file
 * @param randomSeed called if no seed was set
 * @param application given if the case is an application
 */
export function resolveOptions(
  caseName: string,
  settings: Settings,
  randomSeed: () => string,
  application?: Deployment,
): RunOptions {
  const target = targetOf(settings);
  const merged = {
    ...defaultsFor({ case: caseName, target: settings.target, application }),
    ...presetOfScale(settings, target),
    ...settings,
  };
  if (application !== undefined) rejectForApplication(settings, application);
  rejectUnsupported(target, settings);
  if (target.topology === 'flags') rejectImpossible(caseName, merged);
  const sizes = capabilitiesOf(caseName).verifiesTransfers ? sizesOfRows(settings, target) : {};
  rejectTinyScale(caseName, settings, target);
  rejectManyAccounts(caseName, settings);
  rejectAgeWithoutRate(caseName, merged);
  const { excludedNemeses = [] } = settings;
  for (const name of excludedNemeses) oneNamed('nemesis', name, NEMESIS_NAMES);
  const nemeses = listed('nemeses', merged.nemeses).filter(
    (name) => !excludedNemeses.includes(name),
  );
  const bugs = listed('bugs', merged.bugs);
  const ours = nemeses.filter((name) => !isCodeFile(name));
  for (const name of ours) oneNamed('nemesis', name, NEMESIS_NAMES);
  for (const name of ours) requireTargets(name, merged.pd, application);
  for (const defect of bugs) parseDefect(defect);
  const { runTimeUs, nemesisMode, preset, tidb, tikv, pd } = merged;
  const { profile, ...installed } = target.versionOf(settings.profile);
  const txnStyles = settings.txnStyles && target.stylesOf(settings.txnStyles, profile);
  changesSchema({ case: caseName, nemeses });
  const memory = setAmong(MEMORY_SETTINGS, settings);
  rejectMissingFeatures(memory, profile);
  const commit = setAmong(COMMIT_SETTINGS, settings);
  const background = setAmong(BACKGROUND_SETTINGS, settings);
  return {
    case: caseName,
    seed: settings.seed ?? randomSeed(),
    runTimeUs,
    nemeses,
    ...(excludedNemeses.length > 0 && { excludedNemeses }),
    nemesisMode,
    preset,
    tidb,
    tikv,
    pd,
    profile,
    ...installed,
    bugs,
    ...setAmong(['maxReplicas', 'expectedFindings', 'required'], settings),
    scaleDenominator: sizes.scaleDenominator ?? settings.scaleDenominator ?? PRESET_SCALES[preset],
    caseOverrides: setAmong(settingsOfCase(caseName), {
      ...loadOfScale(caseName, merged),
      ...sizes,
      ...settings,
      ...(txnStyles && { txnStyles }),
    }),
    memory,
    ...(Object.keys(commit).length === 0 ? {} : { commit }),
    ...(Object.keys(background).length === 0 ? {} : { background }),
    ...setAmong(target.isSimulated ? [] : TARGET_SETTINGS, settings),
    ...(application && { application }),
  };
}

/** On real servers a scale divides nothing but the load of the preset `oom`. */
function presetOfScale(
  { scaleDenominator = 1, preset }: Settings,
  target: RunTarget,
): { readonly preset?: LedgerPreset } {
  if (target.isSimulated || scaleDenominator === 1) return {};
  if (preset !== 'hot') return { preset: 'oom' };
  throw new UsageError('--scale: on real servers the preset hot has no scale: use --preset=oom');
}

/** An explicit scale replaces the measurement of the cluster, even if it is the preset's own. */
function loadOfScale(caseName: string, settings: Settings & { preset: LedgerPreset }): Settings {
  const { scaleDenominator } = settings;
  if (scaleDenominator === undefined || !isFitted({ ...settings, case: caseName })) return {};
  const { accounts, concurrency, transfersPerSecond = 0 } = LEDGER_PRESETS.oom(scaleDenominator);
  // The flag, which the printed command has, takes only so many decimals.
  return { accounts, concurrency, transfersPerSecond: Number(transfersPerSecond.toFixed(9)) };
}

/** Whether there is a store for each replica. As by default, a cluster may have fewer than 3. */
export function hasStoresForReplicas({ maxReplicas = 0, tikv = 0 }: Settings): boolean {
  return maxReplicas <= Math.max(tikv, MAX_REPLICAS);
}

/** Whether GC removes the versions that stale verifications would read. */
export function collectsStaleReads({ verifyFrom, gcLifeTimeUs = Infinity }: Settings): boolean {
  return verifyFrom === 'stale' && gcLifeTimeUs <= STALENESS_SECONDS * SECOND_US;
}

function rejectImpossible(caseName: string, settings: Settings): void {
  const { isolation, maxReplicas } = settings;
  const isMissing = isolation === 'serializable' || isolation === 'read-uncommitted';
  if (isMissing && settingsOfCase(caseName).includes('isolation')) {
    throw new UsageError(
      `--isolation: TiDB lacks ${isolation}: use read-committed or repeatable-read`,
    );
  }
  if (collectsStaleReads(settings) && settingsOfCase(caseName).includes('verifyFrom')) {
    throw new UsageError(
      `--gc-life-time: expected more than ${STALENESS_SECONDS}s, because --verify-from=stale reads data of that age`,
    );
  }
  if (!hasStoresForReplicas(settings)) {
    throw new UsageError(
      `--max-replicas: each replica needs a store: add ${formatFlags({ 'tikv-replicas': maxReplicas })}`,
    );
  }
}

function rejectTinyScale(caseName: string, settings: Settings, { smallestScale }: RunTarget): void {
  const { scaleDenominator = 1, memQuotaBytes, oomAction } = settings;
  const isCancelled = memQuotaBytes === undefined && oomAction !== 'log';
  if (scaleDenominator <= smallestScale || !isCancelled) return;
  if (!capabilitiesOf(caseName).verifiesTransfers) return;
  throw new UsageError(
    `--scale=1/${scaleDenominator}: no transfer fits the memory quota at this scale: ` +
      `use ${formatFlags({ scale: `1/${smallestScale}` })} or larger`,
  );
}

/** The accounts that a run creates. Those of `--rows` are divided by the scale. */
const ACCOUNTS_MAX = 100_000_000;

function rejectManyAccounts(caseName: string, { accounts = 0, rows }: Settings): void {
  const takes = settingsOfCase(caseName);
  const isScaled = rows !== undefined && takes.includes('rows');
  if (accounts <= ACCOUNTS_MAX || isScaled || !takes.includes('accounts')) return;
  throw new UsageError(`--accounts: expected at most ${ACCOUNTS_MAX}, got ${accounts}`);
}

function rejectAgeWithoutRate(caseName: string, settings: Settings): void {
  const { ledgerAgeUs, transfersPerSecond, preset } = settings;
  const isUnpaced = preset === 'hot' && transfersPerSecond === undefined;
  if (!ledgerAgeUs || !isUnpaced || !capabilitiesOf(caseName).verifiesTransfers) return;
  throw new UsageError(
    '--ledger-age: the preset hot has no rate from which the size of the table would follow: ' +
      'add --preset=oom or --transfers-per-second',
  );
}

/** A nemesis without a target would silently inject nothing. */
function requireTargets(nemesis: string, pd: number, application: Deployment | undefined): void {
  const least = findNemesis(nemesis)?.leastPd ?? 1;
  if (pd < least) throw new UsageError(`nemesis ${nemesis} needs ${least} PD members, got ${pd}`);
  if (application === undefined && APPLICATION_NEMESES.some(({ name }) => name === nemesis)) {
    throw new UsageError(`nemesis ${nemesis} needs an application: name a case made by defineApp`);
  }
}

/** An application runs only on virtual time, and sends its own BEGIN and SET statements. */
function rejectForApplication(settings: Settings, { database }: Deployment): void {
  if (database === 'mysql' && (settings.profile ?? DEFAULTS.profile) !== DEFAULTS.profile) {
    throw new UsageError(`database: 'mysql' has one version: leave out --${SETTINGS.profile.flag}`);
  }
  if (!targetOf(settings).isSimulated) {
    throw new UsageError('an application runs only on the simulated cluster: leave out --target');
  }
}

/** The names in a list; `none` alone means an empty list. */
function listed(setting: 'nemeses' | 'bugs', names: readonly string[]): readonly string[] {
  if (!names.includes(NONE)) return names;
  if (names.length === 1) return [];
  const { flag } = SETTINGS[setting];
  throw new UsageError(`--${flag}: none cannot be combined with other names, got ${names.join()}`);
}

/** The nodes that the cluster will have; used before it is created. */
export function topologyFor(options: RunOptions): Topology {
  const { tidb, tikv, pd, topology, application } = options;
  if (topology !== undefined) return topology;
  if (targetOf(options).topology === 'api') return ANY_SIZE;
  const instances = application && { instances: instanceNames(application.instances) };
  return { ...topologyOf({ tidb, tikv, pd }), ...instances };
}

export function systemVariables(settings: Settings): [name: string, value: string][] {
  return SETTING_LIST.flatMap(([name, { variable }]): [string, string][] =>
    variable === undefined || settings[name] === undefined ? [] : [[variable, `${settings[name]}`]],
  );
}

/** The options that say where real servers are, or how to start them. */
export type ServerOptions = Partial<Omit<RunOptions, 'passwordFile' | 'profile'>> & {
  readonly passwordFile?: string | undefined;
  /** They will not be started, so their binaries need not be installed. */
  readonly isOnlyListed?: true;
};
