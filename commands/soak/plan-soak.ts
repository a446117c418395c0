/** What a new soak runs: the scenarios of the configuration file, or else one case or all. */
import { resolve } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import { locate } from '../../runner/request/locate.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { folderAt, planOf, readConfig } from '../../runner/request/resolve.ts';
import { inScenario, keysOfCombination } from '../../runner/request/scenario-keys.ts';
import { deploymentOf } from '../../runner/run/load-definitions.ts';
import {
  combinationsOf,
  selectScenarios,
  writtenKeys,
} from '../../runner/scenarios/combinations.ts';
import type { FileSettings, RunKeys, Scenario } from '../../runner/scenarios/scenario.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import {
  CASE_SETTINGS,
  settingsFor,
  takesFaultsOf,
  without,
} from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { targetOf } from '../../runner/settings/target.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { ENDLESS_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
import { type DraftScenario, planOfScenarios } from '../../runner/soak/scenarios/compose-plan.ts';
import { SWARM_DIMENSIONS } from '../../runner/soak/swarm.ts';
import { type Planning, planSeeds } from './plan-seeds.ts';
import { SOAK_DEFAULTS, type SoakFlags } from './soak-options.ts';

export interface PlannedSoak {
  /** With absolute paths. */
  readonly plan: SoakPlan;
  /** As on the command line. */
  readonly seeds: string;
  readonly out: string;
}

/** A named case stands for a soak of its own, unless `--scenario` is given too. */
export async function planSoak(
  caseName: string | undefined,
  flags: SoakFlags,
  say: (text: string) => void,
): Promise<PlannedSoak> {
  const file = await readConfig(flags.config);
  // A soak takes a range for its run time.
  const flagged = parseSettings({ ...flags, runTime: undefined });
  const out = folderAt('--out', flagged.out ?? file.settings.out ?? DEFAULTS.out);
  const planning = { flags, out, say };
  const isAdHoc = caseName !== undefined && flags.scenario === undefined;
  const scenarios = isAdHoc ? [] : selectScenarios(file, flags.scenario);
  const given = { ...(caseName !== undefined && { case: caseName }), settings: flagged };
  // Servers that are not disposable get a soak only from a flag, or from a scenario's own key.
  const inherits = scenarios.length === 0 || scenarios.some(({ settings }) => !settings.target);
  const configured = inherits ? await configuredTarget(flags) : {};
  if (scenarios.length === 0) return planPlain(file, given, configured, planning);
  const drafts: DraftScenario[] = [];
  for (const one of scenarios)
    drafts.push(await inScenario(one, flagged, () => draftOf(one, file, given, planning)));
  return { ...planOfScenarios(drafts, flags.seeds), out };
}

async function planPlain(
  file: FileSettings,
  given: RunKeys,
  configured: Settings,
  planning: Planning,
): Promise<PlannedSoak> {
  const { flags, out } = planning;
  // A file that is named has always applied in full.
  const top = flags.config === undefined ? writtenKeys(file) : file;
  const flagged = { ...configured, ...given.settings };
  const target = targetOf(flagged);
  // The file says which cluster its settings describe.
  const described = {
    ...top.settings,
    ...(file.settings.target && { target: file.settings.target }),
  };
  const ofFile = target.topology === 'flags' ? settingsFor(target, described) : described;
  const name = locate(given.case ?? top.case ?? ALL_CASES);
  const ignored = ['target', ...(await meantForOthers(name, file)), ...replacedBy(flags)];
  const settings = { ...settingsFor(target, without(ofFile, ignored)), ...flagged };
  const faults = await planOf(flags, takesFaultsOf(target, file.settings) ? top : undefined);
  const plan = await planSeeds({ case: name, settings, faults }, planning);
  const { required = [] } = settings;
  const isEndless = flags.untilFailure || flags.for !== undefined || flagged.target !== undefined;
  const seeds = flags.seeds ?? (isEndless ? ENDLESS_SEEDS : SOAK_DEFAULTS.seeds);
  return { plan: { ...plan, ...(required.length > 0 && { required }) }, seeds, out };
}

/** The settings of a file that would not suit this case, because the file is about another. */
async function meantForOthers(name: string, file: FileSettings): Promise<readonly string[]> {
  if (name === ALL_CASES) return ['rows', 'ledgerAgeUs'];
  if (file.case === undefined || resolve(file.case) === resolve(name)) return [];
  if (await deploymentOf(name)) return [...SWARM_DIMENSIONS, ...CASE_SETTINGS];
  return capabilitiesOf(name).searchesMemory ? ['nemeses', 'preset'] : [];
}

function replacedBy({ plan }: SoakFlags): string[] {
  return plan === undefined ? [] : ['nemeses'];
}

async function draftOf(
  scenario: Scenario,
  file: FileSettings,
  given: RunKeys,
  planning: Planning,
): Promise<DraftScenario> {
  const { flags } = planning;
  // The run time of the command line is a range, which replaces that of a matrix too.
  const fixed = { ...given.settings, ...(flags.runTime !== undefined && { runTimeUs: 0 }) };
  const combinations: DraftScenario['combinations'][number][] = [];
  let required: Settings['required'];
  for (const combination of combinationsOf(scenario, { ...given, settings: fixed })) {
    const keys = await keysOfCombination(scenario, combination, file, given);
    const own = settingsFor(targetOf({ ...keys.settings, ...given.settings }), keys.settings);
    const settings = { ...without(own, replacedBy(flags)), ...given.settings };
    const faults = await planOf(flags, keys);
    const plan = await planSeeds(
      { case: keys.case, settings, faults, keepsPreset: true },
      planning,
    );
    const { seed: fixedSeed } = combination.settings;
    if (fixedSeed !== undefined && (scenario.runs ?? 1) > 1)
      throw new UsageError('--seed: every run would be the same: remove it, or remove "runs"');
    const swarm = { ...plan.swarm, ...(fixedSeed !== undefined && { fixedSeed }) };
    combinations.push({ values: combination.values, plan: { ...plan, swarm } });
    ({ required } = settings);
  }
  const { name, runs, forMs, maxUnknown } = scenario;
  return { name, runs, forMs, maxUnknown, required: required ?? [], combinations };
}
