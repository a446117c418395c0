import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { configFileOf } from '../../runner/request/config-file.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import { inScenario } from '../../runner/request/in-scenario.ts';
import { type KeySources, mergeKeys } from '../../runner/request/merge-keys.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { folderAt, planOf, readConfig } from '../../runner/request/resolve.ts';
import {
  combinationsOf,
  selectScenarios,
  writtenKeys,
} from '../../runner/scenarios/combinations.ts';
import type { Scenario } from '../../runner/scenarios/scenario.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { ENDLESS_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
import { type DraftScenario, planOfScenarios } from '../../runner/soak/scenarios/compose-plan.ts';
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
  if (inherits) await configuredTarget(flags);
  const fileName = configFileOf(flags.config);
  // A soak has its own seeds, and only a scenario can fix one.
  const sources = { file, fileName, top: writtenKeys(file), given, unused: ['seed'] as const };
  if (scenarios.length === 0) return planPlain(sources, planning);
  const drafts: DraftScenario[] = [];
  for (const one of scenarios)
    drafts.push(await inScenario(one, flagged, () => draftOf(one, sources, planning)));
  return { ...planOfScenarios(drafts, flags.seeds), out };
}

async function planPlain(sources: KeySources, planning: Planning): Promise<PlannedSoak> {
  const { flags, out } = planning;
  // A file that is named has always applied in full.
  const top = flags.config === undefined ? sources.top : sources.file;
  const keys = await mergeKeys({ ...sources, top, defaultCase: ALL_CASES });
  const plan = await planSeeds({ ...keys, faults: await planOf(flags, keys) }, planning);
  const { required = [], target } = keys.chosen;
  const isEndless = flags.untilFailure || flags.for !== undefined || target !== undefined;
  const seeds = flags.seeds ?? (isEndless ? ENDLESS_SEEDS : SOAK_DEFAULTS.seeds);
  return { plan: { ...plan, ...(required.length > 0 && { required }) }, seeds, out };
}

async function draftOf(
  scenario: Scenario,
  sources: KeySources,
  planning: Planning,
): Promise<DraftScenario> {
  const { flags } = planning;
  const { given } = sources;
  // A range of run times, and a plan, replace the values of a matrix as other flags do.
  const fixed = {
    ...given.settings,
    ...(flags.runTime !== undefined && { runTimeUs: 0 }),
    ...(flags.plan !== undefined && { nemeses: [] }),
  };
  const combinations: DraftScenario['combinations'][number][] = [];
  let required: Settings['required'];
  for (const combination of combinationsOf(scenario, { ...given, settings: fixed })) {
    const keys = await mergeKeys({ ...sources, scenario: { whole: scenario, keys: combination } });
    const faults = await planOf(flags, keys);
    const plan = await planSeeds({ ...keys, faults, keepsPreset: true }, planning);
    const { seed: fixedSeed } = combination.settings;
    if (fixedSeed !== undefined && (scenario.runs ?? 1) > 1)
      throw new UsageError('--seed: every run would be the same: remove it, or remove "runs"');
    const swarm = { ...plan.swarm, ...(fixedSeed !== undefined && { fixedSeed }) };
    combinations.push({ values: combination.values, plan: { ...plan, swarm } });
    ({ required } = keys.settings);
  }
  const { name, runs, forMs, maxUnknown } = scenario;
  return { name, runs, forMs, maxUnknown, required: required ?? [], combinations };
}
