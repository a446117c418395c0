import { randomInt } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { settingsInForce } from '../phases/case-for.ts';
import type { Given } from '../run/load-definitions.ts';
import { combinationsOf, selectScenarios, writtenKeys } from '../scenarios/combinations.ts';
import { describeMissingLoad, loadOf } from '../scenarios/kept-load.ts';
import type { FileSettings, RunKeys, Scenario } from '../scenarios/scenario.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { conflictsAmong } from '../settings/conflicts.ts';
import { DEFAULTS } from '../settings/defaults.ts';
import { rejectHarmful } from '../settings/fates.ts';
import { requiredByPlan } from '../settings/named-faults.ts';
import { type RunOptions, resolveOptions, topologyFor } from '../settings/options.ts';
import { findSource } from '../settings/project-path.ts';
import { FILE_LIMITS, readText } from '../settings/read-text.ts';
import { namedScenario } from '../settings/replay-command.ts';
import { rejectLateDefects } from '../settings/seeded-defects.ts';
import type { Settings } from '../settings/settings.ts';
import { assertCounts, targetOf } from '../settings/target.ts';
import type { WrittenPlan } from '../settings/written-plan.ts';
import { isShrunkConfig } from '../store/shrunk-files.ts';
import type { RunCommandFlags } from './common-flags.ts';
import { configFileOf, DEFAULT_CONFIG } from './config-file.ts';
import { rejectExcluded } from './exclusions.ts';
import { inScenario } from './in-scenario.ts';
import { located } from './locate.ts';
import { type KeySources, type MergedKeys, mergeKeys } from './merge-keys.ts';
import type { Texts } from './parse-flags.ts';
import { parseSettings, type RawFlags } from './parse-flags.ts';
import { withLength } from './run-length-flags.ts';

export interface Resolved {
  readonly options: RunOptions;
  readonly out: string;
  /** The value of `--for`, unless it has become the run time. */
  readonly wallLimitMs?: number | undefined;
  /** The value of `--for`, if it also limits what follows the workload. */
  readonly totalMs?: number;
}

/** What a program can pass instead of the name of a file. */
interface FromProgram {
  readonly definition?: Given['definition'];
  readonly plan?: WrittenPlan | undefined;
}

/** Flags over file over defaults. Throws a `UsageError` for a request that cannot be met. */
export async function resolve(
  caseName: string | undefined,
  flags: RunCommandFlags,
  { definition, plan }: FromProgram = {},
): Promise<Resolved> {
  const file = await readConfig(flags.config);
  const given = {
    ...(caseName !== undefined && { case: caseName }),
    settings: parseSettings(flags),
    ...(plan && { plan: () => plan }),
  };
  const sources = { file, fileName: configFileOf(flags.config), top: file, given, definition };
  if (flags.scenario === undefined) return resolveWith(sources, flags, drawSeed());
  const [scenario, another] = selectScenarios(file, flags.scenario);
  if (scenario === undefined || another !== undefined) {
    const soak = formatCommand('soak', [], { scenario: flags.scenario });
    throw new UsageError(`--scenario: a run has one scenario: for several, use ${soak}`);
  }
  return inScenario(scenario, given.settings, () => resolveScenario(scenario, sources, flags));
}

/** The seed chooses the combination, unless flags give the values of the matrix. */
async function resolveScenario(
  scenario: Scenario,
  ofCommand: KeySources,
  flags: RunCommandFlags,
): Promise<Resolved> {
  const { file, given } = ofCommand;
  const drawn = given.settings.seed ?? scenario.settings.seed ?? file.settings.seed ?? drawSeed();
  const all = combinationsOf(scenario, given);
  const keys = all[Number(BigInt(drawn) % BigInt(all.length))] ?? scenario;
  const sources = { ...ofCommand, top: writtenKeys(file), scenario: { whole: scenario, keys } };
  const resolved = withKeptLoad(scenario, await resolveWith(sources, flags, drawn));
  // Only these can be given again by the name of the scenario and some flags.
  const hasOwnPlan = (flags.plan ?? given.plan) !== undefined;
  if (given.case !== undefined || hasOwnPlan || scenario.matrix.length > 0) return resolved;
  // The scenario may be valid only with the flags.
  const unflagged = { ...sources, given: { settings: {} } };
  const alone = await resolveWith(unflagged, {}, drawn).catch(() => undefined);
  if (alone === undefined) return resolved;
  const named = namedScenario(scenario.name, flags.config, alone.options);
  return { ...resolved, options: { ...resolved.options, scenario: named } };
}

function withKeptLoad({ kept }: Scenario, resolved: Resolved): Resolved {
  const { options } = resolved;
  const missing = kept && describeMissingLoad(kept.load, loadOf(options));
  return missing ? { ...resolved, options: { ...options, conflicts: [missing] } } : resolved;
}

/** It has at most eight digits, so that it can be read out. Wavetank's own tests fix it. */
function drawSeed(): string {
  const { WAVETANK_TEST_SEED } = process.env;
  return WAVETANK_TEST_SEED || String(randomInt(1, 100_000_000));
}

/** @param seed the seed if none is set */
async function resolveWith(
  sources: KeySources,
  flags: RunCommandFlags,
  seed: string,
): Promise<Resolved> {
  const { settings: given } = sources.given;
  const merged = await mergeKeys(sources);
  if (merged.case === ALL_CASES) {
    const soak = formatCommand('soak', [], { scenario: flags.scenario, seeds: given.seed ?? 1 });
    throw new UsageError(
      `only a soak generates the runs of all cases: name a case, or use ${soak}`,
    );
  }
  const settings = located(merged.settings);
  const resolved = resolveOptions(merged.case, settings, () => seed, merged.application);
  const limited = withLength(resolved, flags, given.runTimeUs);
  const written = await planOf(flags, merged);
  const onNodes = await withNodesFor(limited.options, merged, written);
  const out = folderAt('--out', settings.out ?? DEFAULTS.out);
  const { leftOut, chosen } = merged;
  const conflicts = sources.scenario?.whole.kept ? [] : conflictsOf(resolved, chosen);
  const options = {
    ...onNodes,
    ...(leftOut.length > 0 && { leftOut }),
    ...(conflicts.length > 0 && { conflicts }),
  };
  if (written === undefined) {
    // A shrunk run, which has a plan, may fail in the checks after its workload.
    rejectLateDefects(options.bugs, options.runTimeUs);
    return { ...limited, options: requiring(options, chosen.nemeses ? options.nemeses : []), out };
  }
  const { checkPlan } = await import('../settings/plan-file.ts');
  const { plan, steps } = checkPlan(written, topologyFor(options), options.runTimeUs, options.seed);
  // Beside a plan, a nemesis of the command line acts only through the faults that bear its name.
  const flagged = given.nemeses?.filter(findNemesis) ?? [];
  const required = [...new Set([...requiredByPlan(steps), ...flagged])];
  rejectExcluded(required, options.excludedNemeses);
  return { ...limited, options: requiring({ ...options, plan }, required), out };
}

/** Why settings that the user has chosen cannot act in a run with these options. */
export function conflictsOf(options: RunOptions, chosen: Settings): string[] {
  return [...conflictsAmong(chosen, settingsInForce(options)).values()];
}

function requiring(options: RunOptions, requiredNemeses: readonly string[]): RunOptions {
  return requiredNemeses.length === 0 ? options : { ...options, requiredNemeses };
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
  const text = readText('--config', file);
  if (!isShrunkConfig(file)) return parseConfig(file, text);
  // A shrunk run is deep in the results folder, and has the paths of its project.
  const read = parseConfig(file, text, DEFAULT_CONFIG);
  if (read.case === undefined || !isCodeFile(read.case)) return read;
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

/**
 * Adds the nodes that a plan can aim at, where a file says which servers there are. Throws a
 * `UsageError` if the user has asked for other nodes.
 */
export async function withNodesFor(
  options: RunOptions,
  { chosen }: Pick<MergedKeys, 'chosen'>,
  plan: WrittenPlan | undefined,
): Promise<RunOptions> {
  if (targetOf(options).faults !== 'external') return options;
  const servers = await loadExtension('serverTargets');
  if (!servers.isDisposable(options)) rejectHarmful(options.case, chosen);
  servers.rejectMissingStorage(options, chosen, plan);
  const onNodes = servers.withNodes(options);
  if (targetOf(options).topology === 'file') assertCounts(chosen, onNodes.topology);
  return onNodes;
}
