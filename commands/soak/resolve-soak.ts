import { availableParallelism } from 'node:os';
import { resolve as resolvePath } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { DEFAULT_CASE } from '../../runner/request/common-flags.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import {
  camelCased,
  parseFlag,
  parseJobs,
  parseSettings,
  wallMs,
} from '../../runner/request/parse-flags.ts';
import { folderAt, locate, located, outOf, readConfig } from '../../runner/request/resolve.ts';
import { rejectOversizedLedger } from '../../runner/run/ledger-size.ts';
import { deploymentOf, loadDefinitions } from '../../runner/run/load-definitions.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import {
  type RunOptions,
  resolveOptions,
  settingsFor,
  without,
} from '../../runner/settings/options.ts';
import { rejectLateDefects } from '../../runner/settings/seeded-defects.ts';
import { RUNS_WITH_BASE } from '../../runner/settings/servers-target.ts';
import {
  SETTING_LIST,
  type SettingName,
  type Settings,
  setAmong,
} from '../../runner/settings/settings.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { absoluteName, type RunTarget, targetOf } from '../../runner/settings/target.ts';
import { ALL_CASES } from '../../runner/soak/all-cases.ts';
import { fromProject, inProject } from '../../runner/soak/folder/plan-files.ts';
import { SoakFolder, type SoakPlan } from '../../runner/soak/folder/soak-folder.ts';
import {
  ENDLESS_SEEDS,
  SEED_RANGE,
  SHARD,
  type Shard,
  seedsOf,
} from '../../runner/soak/folder/soak-seeds.ts';
import { withSearchFirst } from '../../runner/soak/generate/rotation.ts';
import { generatesLoad } from '../../runner/soak/generate-run.ts';
import { MAX_UNKNOWN } from '../../runner/soak/summary/tolerance.ts';
import {
  GENERATOR_VERSION,
  isGenerated,
  SWARM_DIMENSIONS,
  type Swarm,
} from '../../runner/soak/swarm.ts';
import {
  ANY_RUNS,
  LOCAL_RUNS,
  LOCAL_SEARCHES,
  REAL_RUNS,
  REAL_SEARCHES,
  RUN_TIME_RANGE,
  SHORT_RUNS,
} from '../../runner/soak/swarm-run-time.ts';
import { REDIS_ADDRESS } from '../flags/redis-address.ts';
import {
  assertSamePlan,
  assertSameSeeds,
  assertSameSubject,
  assertSeedsLeft,
  assertUnfinished,
  digestsOfPlan,
} from './continue-soak.ts';
import { withGivenFaults } from './given-faults.ts';
import { restrictSwarm } from './restrict-swarm.ts';
import { SOAK_DEFAULTS, type SoakFlags } from './soak-options.ts';

export interface ResolvedSoak {
  readonly folder: SoakFolder;
  readonly seeds: readonly string[];
  /** The seeds as given on the command line. */
  readonly range: string;
  /** Number of worker processes on this machine. */
  readonly jobs: number;
  /** Redis URL, if remote workers run the seeds. */
  readonly queue: string | undefined;
  readonly target: RunTarget;
  readonly timeoutMs: number;
  readonly forMs: number | undefined;
  /** Percentage of inconclusive seeds that is tolerated. */
  readonly maxUnknown: number | undefined;
  readonly out: string;
  /** Keys of the default configuration file that the soak replaces with generated values. */
  readonly generated: readonly string[];
}

/** Finds or creates the folder of a soak. Throws a `UsageError` before anything is written. */
export async function resolveSoak(
  caseName: string | undefined,
  flags: SoakFlags,
  say: (text: string) => void = () => {},
): Promise<ResolvedSoak> {
  const workers = parseJobs(flags);
  const queue = parseFlag('queue', REDIS_ADDRESS, flags.queue);
  if (queue !== undefined && flags.jobs !== undefined) {
    throw new UsageError(
      `--jobs does not work with --queue: pass it to each ${formatCommand('worker')}`,
    );
  }
  const limitMs = wallMs('timeout', flags.timeout);
  const forMs = wallMs('for', flags.for);
  const maxUnknown = parseFlag('max-unknown', MAX_UNKNOWN, flags.maxUnknown);
  const given = parseFlag('seeds', SEED_RANGE, flags.seeds);
  const part = parseFlag('shard', SHARD, flags.shard);
  const place =
    flags.resume === undefined
      ? await fromFlags(caseName, flags, part, say)
      : await resumed(flags.resume, caseName, flags);
  const { folder } = place;
  const range = flags.seeds ?? folder.record.seeds;
  const inOrder = seedsOf(part ?? folder.record.shard, given ?? SEED_RANGE.parse(range) ?? []);
  if (flags.resume !== undefined) assertSeedsLeft(folder, inOrder);
  const { plan } = folder.record;
  const { pins, runTime, searchTime = runTime } = plan.swarm;
  const target = targetOf(pins);
  const seeds = isLocalRotation(plan.case, target) ? withSearchFirst(inOrder) : inOrder;
  const { timeoutFactor, limits } = target.soak;
  const longestUs = Math.max(runTime.toUs, searchTime.toUs);
  const neededMs = timeoutFactor * (longestUs / 1000) + (limits?.checksMs ?? 0);
  const runs = pins.base === undefined ? 1 : RUNS_WITH_BASE;
  const timeoutMs = limitMs ?? Math.max(SOAK_DEFAULTS.timeoutMs, runs * neededMs);
  // Seeds on real servers would interfere with each other.
  const jobs = workers ?? (target.isSimulated ? availableParallelism() : 1);
  return { ...place, seeds, range, jobs, queue, target, timeoutMs, forMs, maxUnknown };
}

function isLocalRotation(name: string, { place }: RunTarget): boolean {
  return name === ALL_CASES && place.kind === 'local';
}

const NEMESIS_NAMES = NEMESES.map(({ name }) => name);

type Place = Pick<ResolvedSoak, 'folder' | 'out' | 'generated'>;

/** A new soak, or the unfinished one in `--folder` if it is the same soak. */
async function fromFlags(
  caseName: string | undefined,
  flags: SoakFlags,
  shard: Shard | undefined,
  say: (text: string) => void,
): Promise<Place> {
  const { target = flags.target } = await configuredTarget(flags);
  const isEndless = flags.untilFailure || flags.for !== undefined || target !== undefined;
  const usual = isEndless ? ENDLESS_SEEDS : SOAK_DEFAULTS.seeds;
  const { folder: path, seeds = usual } = flags;
  if (path !== undefined) folderAt('--folder', path);
  if (path === undefined || !SoakFolder.isOne(path)) {
    const { plan, out, generated } = await planOf(caseName, flags, say);
    const digests = await digestsOfPlan(inProject(plan, process.cwd()));
    return {
      folder: SoakFolder.create(out, path, plan, seeds, { shard, digests }),
      out,
      generated,
    };
  }
  const folder = SoakFolder.open(path);
  assertUnfinished(folder);
  const { plan, out } = await planOf(caseName, flags, say);
  assertSamePlan(folder, plan);
  assertSameSeeds(folder, seeds, shard);
  await assertSameSubject(folder);
  return { folder, out, generated: [] };
}

/** A soak to resume; its settings come from its record. */
async function resumed(
  soak: string,
  caseName: string | undefined,
  flags: SoakFlags,
): Promise<Place> {
  const settings = SETTING_LIST.map(([, { flag }]) => flag).filter((flag) => flag !== 'out');
  const fixed = [...settings, 'config', 'plan', 'check-determinism', 'folder'];
  const extra = fixed.find((flag) => flags[camelCased(flag)] !== undefined);
  if (extra !== undefined || caseName !== undefined) {
    const excess = extra === undefined ? `case ${caseName}` : `--${extra}`;
    throw new UsageError(`--resume takes its settings from the soak: leave out ${excess}`);
  }
  const { out } = parseSettings(flags);
  // Given a folder, the configuration file is not read, so a broken one does not matter.
  const folder = SoakFolder.find(SoakFolder.isOne(soak) ? '' : await outOf(flags), soak);
  for (const name of folder.record.plan.swarm.nemeses) oneNamed('nemesis', name, NEMESIS_NAMES);
  await assertSameSubject(folder);
  return { folder, out: out ?? folder.store() ?? DEFAULTS.out, generated: [] };
}

/**
 * Flags and `--config` pin settings; the default configuration file does not pin generated ones.
 */
async function planOf(
  caseName: string | undefined,
  flags: SoakFlags,
  say: (text: string) => void,
): Promise<{ readonly plan: SoakPlan; readonly out: string; readonly generated: string[] }> {
  const { runTime, ...rest } = flags;
  const file = await readConfig(flags.config);
  // The default configuration file says `ledger` unless the user has changed it.
  const isChosen = flags.config !== undefined || file.case !== DEFAULT_CASE;
  const named = locate(caseName ?? (isChosen ? file.case : undefined) ?? ALL_CASES);
  const flagged = { ...(await configuredTarget(flags)), ...parseSettings(rest) };
  const target = targetOf(flagged);
  const inFile = configuredFor(target, file.settings);
  const ofFile = flags.config === undefined ? withoutGenerated(inFile, named, target) : inFile;
  const settings = located({
    ...settingsFor(target, ofFile),
    ...flagged,
    ...(flagged.target !== undefined && { target: absoluteName(target, resolvePath) }),
  });
  // Validate every name and file once, instead of in every worker.
  const first = named === ALL_CASES ? DEFAULT_CASE : named;
  const application = await deploymentOf(first);
  const { options } = await loadDefinitions(
    resolveOptions(first, settings, () => '0', application),
  );
  const { out = DEFAULTS.out, seed: __, runTimeUs, excludedNemeses = [], ...given } = settings;
  const isPaced = first !== DEFAULT_CASE && !generatesLoad(named) && application === undefined;
  const pins = {
    ...(isPaced && target.isSimulated && SOAK_DEFAULTS.pacing),
    ...pinsOfAge(named, options),
    ...given,
  };
  const isFixed = runTimeUs !== undefined || application !== undefined;
  const fixed = isFixed ? { fromUs: options.runTimeUs, toUs: options.runTimeUs } : undefined;

  const chosenRange = parseFlag('run-time', RUN_TIME_RANGE, runTime) ?? fixed;
  const range = chosenRange ?? defaultRunTime(named, target);
  rejectLateDefects(options.bugs, range.toUs);
  if (application !== undefined && excludedNemeses.length > 0) {
    throw new UsageError('--exclude-nemesis does not work with an application: use --nemesis');
  }
  const generic: Swarm = {
    pins,
    nemeses: eligibleNemeses(excludedNemeses, pins),
    runTime: range,
    ...(!chosenRange && isLocalRotation(named, target) && { searchTime: LOCAL_SEARCHES }),
    ...(application && { application }),
    generatorVersion: GENERATOR_VERSION,
  };
  const swarm = await restrictSwarm(generic, { name: named, options, flags, say, out });
  const checkDeterminism = flags.checkDeterminism === true;
  const generated = flags.config === undefined ? overriddenKeys(file.settings, ofFile) : [];
  const plan = {
    case: named,
    swarm: await withGivenFaults(swarm, flags, options),
    checkDeterminism,
  };
  return { plan: fromProject(plan, process.cwd()), out, generated };
}

function defaultRunTime(name: string, { isSimulated, place }: RunTarget): Swarm['runTime'] {
  if (isSimulated) return generatesLoad(name) ? ANY_RUNS : SHORT_RUNS;
  if (capabilitiesOf(name).searchesMemory) return REAL_SEARCHES;
  return place.kind === 'local' ? LOCAL_RUNS : REAL_RUNS;
}

/** The size of an aged table follows from the preset's rate, so seeds must not draw another. */
function pinsOfAge(name: string, options: RunOptions): Settings {
  if (!options.caseOverrides.ledgerAgeUs) return {};
  if (name === ALL_CASES) {
    throw new UsageError(
      `--ledger-age: only the ledger has an age: use ${formatCommand('soak', ['ledger'])}`,
    );
  }
  rejectOversizedLedger(options);
  return { preset: options.preset };
}

/** The file says which cluster its settings describe. */
function configuredFor(target: RunTarget, file: Settings): Settings {
  return without(target.topology === 'flags' ? settingsFor(target, file) : file, ['target']);
}

function withoutGenerated(settings: Settings, caseName: string, { ownSizes }: RunTarget): Settings {
  const generated = generatesLoad(caseName)
    ? SETTING_LIST.map(([name]) => name).filter(isGenerated)
    : SWARM_DIMENSIONS;
  return { ...without(settings, generated), ...setAmong(ownSizes, settings) };
}

/** Keys of the configuration file with non-default values that the soak ignores. */
function overriddenKeys(all: Settings, kept: Settings): string[] {
  const defaults: Readonly<Record<string, unknown>> = DEFAULTS;
  const isGenerated = (name: SettingName): boolean =>
    name !== 'target' &&
    name in all &&
    !(name in kept) &&
    JSON.stringify(all[name]) !== JSON.stringify(defaults[name]);
  return SETTING_LIST.filter(([name]) => isGenerated(name)).map(([, { key }]) => key.join('.'));
}

function eligibleNemeses(excluded: readonly string[], pins: Settings): string[] {
  if (excluded.length > 0 && pins.nemeses !== undefined) {
    throw new UsageError('--exclude-nemesis and --nemesis cannot be combined: remove one');
  }
  for (const name of excluded) oneNamed('nemesis', name, NEMESIS_NAMES);
  return NEMESIS_NAMES.filter((name) => !excluded.includes(name));
}
