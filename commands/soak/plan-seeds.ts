/** Turns a case and its settings into the plan from which seeds generate their runs. */

import { resolve as resolvePath } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { ALL_CASES, capabilitiesOf } from '../../cases/index.ts';
import { MAX_REPLICAS } from '../../cluster/shared/replicas.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { rejectExcluded } from '../../runner/request/exclusions.ts';
import { located } from '../../runner/request/locate.ts';
import type { MergedKeys } from '../../runner/request/merge-keys.ts';
import { parseFlag } from '../../runner/request/parse-flags.ts';
import { conflictsOf, withNodesFor } from '../../runner/request/resolve.ts';
import { rejectOversizedLedger } from '../../runner/run/ledger-size.ts';
import { deploymentOf, loadDefinitions } from '../../runner/run/load-definitions.ts';
import { DEFAULT_CASE } from '../../runner/settings/defaults.ts';
import { without } from '../../runner/settings/fates.ts';
import { missingTurnWarning, requiredByPlan } from '../../runner/settings/named-faults.ts';
import {
  NONE,
  type RunOptions,
  resolveOptions,
  topologyFor,
} from '../../runner/settings/options.ts';
import { rejectLateDefects } from '../../runner/settings/seeded-defects.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { absoluteName, type RunTarget, targetOf } from '../../runner/settings/target.ts';
import { rejectUnsimulated } from '../../runner/settings/unsimulated-faults.ts';
import type { WrittenPlan } from '../../runner/settings/written-plan.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { generatesLoad } from '../../runner/soak/generate-run.ts';
import { GENERATOR_VERSION, type Swarm } from '../../runner/soak/swarm.ts';
import {
  ANY_RUNS,
  LOCAL_RUNS,
  LOCAL_SEARCHES,
  REAL_RUNS,
  REAL_SEARCHES,
  RUN_TIME_RANGE,
  SHORT_RUNS,
} from '../../runner/soak/swarm-run-time.ts';
import { restrictSwarm, type SoakStart } from './restrict-swarm.ts';
import { SOAK_DEFAULTS } from './soak-options.ts';

/** What the user has written. A seed generates only the rest. */
export interface Pinned extends Pick<MergedKeys, 'case' | 'settings' | 'chosen' | 'leftOut'> {
  readonly faults: WrittenPlan | undefined;
  /** Whether a ledger keeps the load and the memory settings of its preset, as in a scenario. */
  readonly keepsPreset?: boolean;
  /** Whether a seed generates nothing, as in a kept scenario. */
  readonly isExact?: boolean;
}

export type Planning = Pick<SoakStart, 'flags' | 'out' | 'say'>;

export const NEMESIS_NAMES = NEMESES.map(({ name }) => name);

/** Throws a `UsageError` for anything that a worker would refuse. */
export async function planSeeds(pinned: Pinned, planning: Planning): Promise<SoakPlan> {
  const { case: name, faults } = pinned;
  const target = targetOf(pinned.settings);
  const settings = located({
    ...without(pinned.settings, faults ? ['nemeses'] : []),
    ...(pinned.settings.target !== undefined && { target: absoluteName(target, resolvePath) }),
  });
  // Validate every name and file once, instead of in every worker.
  const first = name === ALL_CASES ? DEFAULT_CASE : name;
  const application = await deploymentOf(first);
  const sample = resolveOptions(first, settings, () => '0', application);
  // A single run goes on with a warning, because the command of a seed or of a shrunk run may have one.
  const [conflict] = pinned.isExact ? [] : conflictsOf(sample, pinned.chosen);
  if (conflict !== undefined) throw new UsageError(conflict);
  const named = pinned.chosen.nemeses && !faults ? sample.nemeses : [];
  const { options } = await loadDefinitions({ ...sample, requiredNemeses: named });
  const { out: _, seed: __, required: ___, runTimeUs, excludedNemeses = [], ...given } = settings;
  const isPaced = first !== DEFAULT_CASE && !generatesLoad(name) && application === undefined;
  const keepsPreset = pinned.keepsPreset === true && name === DEFAULT_CASE && target.isSimulated;
  const hasRealScale = !target.isSimulated && settings.scaleDenominator !== undefined;
  const pins = {
    ...(isPaced && target.isSimulated && SOAK_DEFAULTS.pacing),
    ...pinsOfAge(options),
    ...((keepsPreset || hasRealScale) && { preset: options.preset }),
    ...(target.isSimulated && pinsOfNemeses(named, options)),
    ...given,
    ...(given.nemeses && excludedNemeses.length > 0 && { excludedNemeses }),
  };
  const isFixed = runTimeUs !== undefined || application !== undefined || pinned.isExact;
  const fixed = isFixed ? { fromUs: options.runTimeUs, toUs: options.runTimeUs } : undefined;
  const chosen = parseFlag('run-time', RUN_TIME_RANGE, planning.flags.runTime) ?? fixed;
  const runTime = chosen ?? defaultRunTime(name, target);
  rejectLateDefects(options.bugs, runTime.toUs);
  if (application !== undefined && excludedNemeses.length > 0) {
    throw new UsageError('--exclude-nemesis does not work with an application: use --nemesis');
  }
  const isLocalRotation = name === ALL_CASES && target.place.kind === 'local';
  const generic: Swarm = {
    pins,
    nemeses: eligibleNemeses(excludedNemeses),
    runTime,
    ...(!chosen && isLocalRotation && { searchTime: LOCAL_SEARCHES }),
    ...(application && { application }),
    ...(keepsPreset && { keepsPreset }),
    generatorVersion: GENERATOR_VERSION,
  };
  const longest = await withNodesFor({ ...options, runTimeUs: runTime.toUs }, pinned, faults);
  const start = { ...planning, name, options };
  const swarm = faults
    ? await withGivenFaults(generic, faults, { ...start, options: longest }, chosen !== undefined)
    : await restrictSwarm(generic, start);
  const warning = missingTurnWarning(longest);
  if (warning !== undefined) planning.say(warning);
  const requiredNemeses = swarm.faults ? requiredByPlan(swarm.faults) : options.requiredNemeses;
  return {
    case: name,
    swarm: pinned.isExact && target.isSimulated ? exactly(swarm, given) : swarm,
    checkDeterminism: planning.flags.checkDeterminism === true,
    ...(requiredNemeses?.length && { requiredNemeses }),
    ...(options.scriptFiles && { scriptFiles: options.scriptFiles }),
    ...(pinned.leftOut.length > 0 && { leftOut: pinned.leftOut }),
  };
}

/** The seeds take the defaults of a single run for whatever the user has left open. */
function exactly(swarm: Swarm, given: Settings): Swarm {
  return { ...swarm, pins: { ...given, ...(swarm.faults && { nemeses: [NONE] }) }, isExact: true };
}

function defaultRunTime(name: string, { isSimulated, place }: RunTarget): Swarm['runTime'] {
  if (isSimulated) return generatesLoad(name) ? ANY_RUNS : SHORT_RUNS;
  if (capabilitiesOf(name).searchesMemory) return REAL_SEARCHES;
  return place.kind === 'local' ? LOCAL_RUNS : REAL_RUNS;
}

/** With a store for each replica and no more, no peer can move, and the soak would be unknown. */
function pinsOfNemeses(named: readonly string[], { maxReplicas }: RunOptions): Settings {
  if (!named.includes('shuffle-region-scheduler')) return {};
  return { tikv: (maxReplicas ?? MAX_REPLICAS) + 1 };
}

/** The size of an aged table follows from the preset's rate, so seeds must not draw another. */
function pinsOfAge(options: RunOptions): Settings {
  const { ledgerAgeUs, rows } = options.caseOverrides;
  if (!ledgerAgeUs && !rows) return {};
  rejectOversizedLedger(options);
  return { preset: options.preset };
}

function eligibleNemeses(excluded: readonly string[]): string[] {
  for (const name of excluded) oneNamed('nemesis', name, NEMESIS_NAMES);
  return NEMESIS_NAMES.filter((name) => !excluded.includes(name));
}

/**
 * Applies a plan. A plan names nodes and times, so the size of the cluster is not generated, and
 * the plan must fit both the shortest run and the longest.
 *
 * @param hasRunTime whether the user has given one; otherwise every run gets the longest
 */
async function withGivenFaults(
  swarm: Swarm,
  written: WrittenPlan,
  start: SoakStart,
  hasRunTime: boolean,
): Promise<Swarm> {
  const { plan: file, nemesis, excludeNemesis } = start.flags;
  if (file !== undefined && (nemesis ?? excludeNemesis) !== undefined)
    throw new UsageError(
      '--plan cannot be combined with --nemesis or --exclude-nemesis: remove one',
    );
  const { checkPlan } = await import('../../runner/settings/plan-file.ts');
  const { options } = start;
  const read = (lengthUs: number) =>
    checkPlan(written, topologyFor(options), lengthUs, options.seed);
  const { toUs } = swarm.runTime;
  const fromUs = hasRunTime ? swarm.runTime.fromUs : toUs;
  read(fromUs);
  const { plan, steps } = read(toUs);
  if (targetOf(options).isSimulated) rejectUnsimulated(plan);
  rejectExcluded(requiredByPlan(steps), options.excludedNemeses);
  const { tidb, tikv, pd } = options;
  const counts = targetOf(options).topology === 'flags' && { tidb, tikv, pd };
  const pins = { ...swarm.pins, ...counts, nemeses: [NONE] };
  const planned = { ...swarm, pins, runTime: { fromUs, toUs }, faults: steps };
  return restrictSwarm(planned, { ...start, options: { ...options, plan } });
}
