import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { configFileOf } from '../../runner/request/config-file.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import { inScenario } from '../../runner/request/in-scenario.ts';
import { type KeySources, type MergedKeys, mergeKeys } from '../../runner/request/merge-keys.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { folderAt, planOf, readConfig } from '../../runner/request/resolve.ts';
import type { Combination } from '../../runner/scenarios/combinations.ts';
import {
  combinationsOf,
  selectScenarios,
  writtenKeys,
} from '../../runner/scenarios/combinations.ts';
import { describeMissingLoad, loadOf } from '../../runner/scenarios/kept-load.ts';
import type { Scenario } from '../../runner/scenarios/scenario.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { type DraftScenario, planOfScenarios } from '../../runner/soak/scenarios/compose-plan.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';
import { type Planning, planSeeds } from './plan-seeds.ts';
import { SOAK_DEFAULTS, type SoakFlags } from './soak-options.ts';

export interface PlannedSoak {
  /** With absolute paths. */
  readonly plan: SoakPlan;
  /** As on the command line. */
  readonly seeds: string;
  readonly out: string;
}

/**
 * A named case stands for a soak of its own, unless `--scenario` is given too.
 *
 * @param first the first seed, unless `--seeds` gives them
 */
export async function planSoak(
  caseName: string | undefined,
  flags: SoakFlags,
  say: (text: string) => void,
  first = 1n,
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
  if (scenarios.length === 0) return planPlain(sources, planning, first);
  const drafts: DraftScenario[] = [];
  for (const one of scenarios)
    drafts.push(await inScenario(one, flagged, () => draftOf(one, sources, planning)));
  return { ...planOfScenarios(drafts, flags.seeds ?? `${first}..`), out };
}

async function planPlain(
  sources: KeySources,
  planning: Planning,
  first: bigint,
): Promise<PlannedSoak> {
  const { flags, out } = planning;
  // A file that is named has always applied in full.
  const top = flags.config === undefined ? sources.top : sources.file;
  const keys = await mergeKeys({ ...sources, top, defaultCase: ALL_CASES });
  const plan = await planSeeds({ ...keys, faults: await planOf(flags, keys) }, planning);
  const { required = [], target } = keys.chosen;
  const isEndless = flags.untilFailure || flags.for !== undefined || target !== undefined;
  const last = isEndless ? '' : first + BigInt(SOAK_DEFAULTS.seeds - 1);
  const seeds = flags.seeds ?? `${first}..${last}`;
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
  const all = combinationsOf(scenario, { ...given, settings: fixed });
  for (const combination of scenario.kept ? withNeighbours(scenario) : all) {
    const keys = await mergeKeys({ ...sources, scenario: { whole: scenario, keys: combination } });
    const faults = await planOf(flags, keys);
    const isExact = scenario.kept !== undefined;
    const plan = await planSeeds({ ...keys, faults, keepsPreset: true, isExact }, planning);
    const { seed: fixedSeed } = combination.settings;
    if (fixedSeed !== undefined && (scenario.runs ?? 1) > 1)
      throw new UsageError('--seed: every run would be the same: remove it, or remove "runs"');
    const swarm = { ...plan.swarm, ...(fixedSeed !== undefined && { fixedSeed }) };
    const missing = missingLoadOf(scenario, keys, plan);
    combinations.push({ values: combination.values, plan: { ...plan, swarm, ...missing } });
    ({ required } = keys.settings);
  }
  const { name, runs, forMs, maxUnknown, kept } = scenario;
  const limits = { runs, forMs, maxUnknown, required: required ?? [] };
  return { name, ...limits, ...(kept && { keptFailure: kept.failure }), combinations };
}

function missingLoadOf(
  { kept }: Scenario,
  keys: MergedKeys,
  { swarm }: SoakPlan,
): Pick<SoakPlan, 'missingLoad'> {
  if (kept === undefined) return {};
  const options = resolveOptions(keys.case, keys.settings, () => '0', keys.application);
  const load = {
    ...loadOf(options),
    runTimeUs: swarm.runTime.fromUs,
    faults: swarm.faults?.length,
  };
  const missingLoad = describeMissingLoad(kept.load, load);
  return missingLoad === undefined ? {} : { missingLoad };
}

/** With the seed itself, a kept scenario of another trace version runs this many. */
const NEIGHBOURS = 5;

/** A new trace version shifts the timing of a kept run, so another seed may meet its failure. */
function withNeighbours(scenario: Scenario): Combination[] {
  const { traceVersion = TRACE_VERSION } = scenario.kept ?? {};
  if (traceVersion === TRACE_VERSION) return [{ ...scenario, values: {} }];
  return Array.from({ length: NEIGHBOURS }, (_, step) => {
    const seed = String(BigInt.asUintN(64, BigInt(scenario.settings.seed ?? 1) + BigInt(step)));
    return { ...scenario, settings: { ...scenario.settings, seed }, values: { seed } };
  });
}
