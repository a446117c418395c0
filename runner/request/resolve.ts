import { randomBytes } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import { deploymentOf, type Given } from '../run/load-definitions.ts';
import { combinationsOf, selectScenarios } from '../scenarios/combinations.ts';
import type { FileSettings, RunKeys, Scenario } from '../scenarios/scenario.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { DEFAULT_CASE, DEFAULTS } from '../settings/defaults.ts';
import {
  type RunOptions,
  rejectForeignSettings,
  resolveOptions,
  settingsFor,
  takesFaultsOf,
  topologyFor,
  without,
} from '../settings/options.ts';
import { findSource } from '../settings/project-path.ts';
import { FILE_LIMITS, readText } from '../settings/read-text.ts';
import { namedScenario } from '../settings/replay-command.ts';
import { SETTINGS, type SettingName, setAmong } from '../settings/settings.ts';
import { assertCounts, targetOf } from '../settings/target.ts';
import type { WrittenPlan } from '../settings/written-plan.ts';
import { isShrunkConfig } from '../store/shrunk-files.ts';
import type { RunCommandFlags } from './common-flags.ts';
import { configFileOf } from './config-file.ts';
import { locate, located } from './locate.ts';
import type { Texts } from './parse-flags.ts';
import { parseSettings, type RawFlags } from './parse-flags.ts';
import { withLength } from './run-length-flags.ts';
import { inScenario, keysOfCombination } from './scenario-keys.ts';

export interface Resolved {
  readonly options: RunOptions;
  readonly out: string;
  /** The value of `--for`, unless it has become the run time. */
  readonly wallLimitMs?: number | undefined;
  /** The value of `--for`, if it also limits what follows the workload. */
  readonly totalMs?: number;
}

/** Flags over file over defaults. Throws a `UsageError` for a request that cannot be met. */
export async function resolve(
  caseName: string | undefined,
  flags: RunCommandFlags,
  definition?: Given['definition'],
): Promise<Resolved> {
  const file = await readConfig(flags.config);
  if (flags.scenario === undefined) return resolveWith(file, caseName, flags, definition);
  const [scenario, another] = selectScenarios(file, flags.scenario);
  if (scenario === undefined || another !== undefined) {
    const soak = formatCommand('soak', [], { scenario: flags.scenario });
    throw new UsageError(`--scenario: a run has one scenario: for several, use ${soak}`);
  }
  const given = {
    ...(caseName !== undefined && { case: caseName }),
    settings: parseSettings(flags),
  };
  return inScenario(scenario, given.settings, () => resolveScenario(scenario, file, given, flags));
}

/** The seed chooses the combination, unless flags give the values of the matrix. */
async function resolveScenario(
  scenario: Scenario,
  file: FileSettings,
  given: RunKeys,
  flags: RunCommandFlags,
): Promise<Resolved> {
  const drawn = given.settings.seed ?? scenario.settings.seed ?? file.settings.seed ?? drawSeed();
  const all = combinationsOf(scenario, given);
  const combination = all[Number(BigInt(drawn) % BigInt(all.length))] ?? scenario;
  const keys = await keysOfCombination(scenario, combination, file, given);
  const seeded = { ...keys, settings: { ...keys.settings, seed: keys.settings.seed ?? drawn } };
  const resolved = await resolveWith(seeded, keys.case, flags);
  // Only these can be given again by the name of the scenario and some flags.
  if (given.case !== undefined || flags.plan !== undefined || scenario.matrix.length > 0)
    return resolved;
  // The scenario may be valid only with the flags.
  const alone = await resolveWith(seeded, keys.case, {}).catch(() => undefined);
  if (alone === undefined) return resolved;
  const named = namedScenario(scenario.name, flags.config, alone.options);
  return { ...resolved, options: { ...resolved.options, scenario: named } };
}

function drawSeed(): string {
  return randomBytes(8).readBigUInt64LE().toString();
}

async function resolveWith(
  file: RunKeys,
  caseName: string | undefined,
  flags: RunCommandFlags,
  definition?: Given['definition'],
): Promise<Resolved> {
  const given = parseSettings(flags);
  const target = targetOf({ ...file.settings, ...given });
  const named = locate(caseName ?? file.case ?? DEFAULT_CASE);
  if (named === ALL_CASES) {
    const soak = formatCommand('soak', [], { scenario: flags.scenario, seeds: given.seed ?? 1 });
    throw new UsageError(
      `only a soak generates the runs of all cases: name a case, or use ${soak}`,
    );
  }
  rejectForeignSettings(named, given);
  // Settings of another case do not concern this one.
  const isSameCase = file.case === undefined || locate(file.case) === named;
  if (isSameCase) {
    const place = configFileOf(flags.config);
    const placed = (name: SettingName, message: string) =>
      `${place}: ${SETTINGS[name].key.join('.')}: ${message}`;
    rejectForeignSettings(named, file.settings, placed);
  }
  const application = await deploymentOf(named, definition);
  // The hour of node kills that suits the ledger would test little of an application.
  const isForeignFile = application !== undefined && !isSameCase;
  // Nor would it leave the case `memory` much time on a real server.
  const isOwnFault = capabilitiesOf(named).searchesMemory === true && !isSameCase;
  const inFile = isForeignFile
    ? setAmong(['out'], file.settings)
    : without(file.settings, isOwnFault ? ['nemeses', 'preset'] : []);
  const settings = located({ ...settingsFor(target, inFile), ...given });
  const resolved = resolveOptions(named, settings, drawSeed, application);
  const limited = withLength(resolved, flags, given.runTimeUs);
  const options = await withTopology(limited.options);
  assertCounts(given, options.topology);
  const out = folderAt('--out', settings.out ?? DEFAULTS.out);
  const takesPlan = !isForeignFile && !isOwnFault && takesFaultsOf(target, file.settings);
  const written = await planOf(flags, takesPlan ? file : undefined);
  if (written === undefined) return { ...limited, options, out };
  const { checkPlan } = await import('../settings/plan-file.ts');
  const { plan } = checkPlan(written, topologyFor(options), options.runTimeUs, options.seed);
  return { ...limited, options: { ...options, plan }, out };
}

/** The plan of `--plan`, or else that of the configuration, unless `--nemesis` replaces it. */
export async function planOf(
  flags: RawFlags & Texts<'plan' | 'nemesis'>,
  file: RunKeys | undefined,
): Promise<WrittenPlan | undefined> {
  if (flags.plan === undefined) return flags.nemesis !== undefined ? undefined : file?.plan?.();
  const { parsePlan } = await import('../settings/written-plan.ts');
  return parsePlan(flags.plan, readText('--plan', flags.plan, FILE_LIMITS.plan));
}

/** The settings of the given file, or else of the default file if it exists. */
export async function readConfig(config: string | false | undefined): Promise<FileSettings> {
  const file = configFileOf(config);
  if (file === false) return { settings: {} };
  // Schemas take a tenth of a start, and are loaded when there is a file to check.
  const { parseConfig } = await import('../scenarios/config.ts');
  const read = parseConfig(file, readText('--config', file));
  if (read.case === undefined || !isCodeFile(read.case) || !isShrunkConfig(file)) return read;
  return { ...read, case: findSource(read.case, dirname(file)) };
}

export type OutFlags = RawFlags & { readonly config?: string | false };

/** The folder of all runs, as every command finds it: flag, configuration, default. */
export async function outOf(flags: OutFlags): Promise<string> {
  const { out } = parseSettings(flags);
  return folderAt('--out', out ?? (await readConfig(flags.config)).settings.out ?? DEFAULTS.out);
}

/** Checks that a folder exists or can be created. */
export function folderAt(flag: string, path: string): string {
  let found = path;
  while (!existsSync(found)) found = dirname(found);
  if (statSync(found).isDirectory()) return path;
  throw new UsageError(`${flag}: ${found} is a file, expected a folder`);
}

/** The nodes that a plan can aim at, where a file says which servers there are. */
export async function withTopology(options: RunOptions): Promise<RunOptions> {
  if (targetOf(options).faults !== 'external') return options;
  return (await loadExtension('serverTargets')).withNodes(options);
}
