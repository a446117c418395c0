/**
 * The run of a seed: a pure function of the seed and the soak's plan. A change to the runs that it
 * generates raises `GENERATOR_VERSION`, so that a resumed soak can say that its seeds differ.
 */

import { ALL_CASES, type CaseName, capabilitiesOf, kindNamed } from '../../cases/index.ts';
import { needsSchemaClient } from '../../nemesis/schema-changes.ts';
import { planFrom } from '../settings/decide-plan.ts';
import { aimsAtWork } from '../settings/defaults.ts';
import { hasDimensions } from '../settings/dimensions.ts';
import { collectsStaleReads, type RunOptions, resolveOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import type { SoakPlan } from './folder/soak-record.ts';
import { generateBackground } from './generate/background.ts';
import { generateCluster } from './generate/cluster.ts';
import { withDimensions } from './generate/dimensions.ts';
import { type Generated, type Streams, streamsOf, withPins } from './generate/draws.ts';
import { generateFaults } from './generate/faults.ts';
import { generateFeatures } from './generate/features.ts';
import { generateLoad } from './generate/load.ts';
import { generateLongLedger } from './generate/long-ledger.ts';
import { knownTo, mayBreachOn } from './generate/memory.ts';
import { caseOfSeed } from './generate/rotation.ts';
import { LONG_RUN_US } from './long-runs.ts';
import { generateSettings, pick, type Swarm } from './swarm.ts';

/** The cases whose soak has the seeds of a soak of all cases. */
const WITH_GENERATED_LOAD: readonly CaseName[] = ['generated-sql', 'memory'];

/** Whether a soak of this name generates every setting, including the load. */
export function generatesLoad(name: string): boolean {
  return name === ALL_CASES || WITH_GENERATED_LOAD.some((each) => each === name);
}

/** Turns the generated settings of a seed into options that its real servers support. */
export type OptionsOnServers = (
  seed: string,
  name: string,
  generated: Settings,
  swarm: Swarm,
) => RunOptions;

/** @param onTarget required for a soak on real servers */
export function optionsOfSeed(
  seed: string,
  plan: SoakPlan,
  onTarget?: OptionsOnServers,
): RunOptions {
  const generated = generatedOptions(plan.swarm.fixedSeed ?? seed, plan, onTarget);
  const { scriptFiles } = plan;
  const options =
    scriptFiles && generated.caseOverrides.scripts ? { ...generated, scriptFiles } : generated;
  if (plan.swarm.faults === undefined) return options;
  const { faults } = planFrom(plan.swarm.faults, options);
  // In a soak of all cases, those without a common table get the other faults of the plan.
  const keepsAll = plan.case !== ALL_CASES || hasDimensions(options.case);
  const kept = keepsAll ? faults : faults.filter((fault) => !needsSchemaClient(fault));
  return { ...options, plan: { faults: kept } };
}

function generatedOptions(
  seed: string,
  { case: name, swarm }: SoakPlan,
  onTarget: OptionsOnServers | undefined,
): RunOptions {
  const { application, pins } = swarm;
  if (application !== undefined || swarm.isExact) {
    const { runTimeUs = 0 } = generateSettings(seed, swarm);
    return resolveOptions(name, { ...pins, runTimeUs }, () => seed, application);
  }
  const chosen = name === ALL_CASES ? caseOfSeed(seed, pins) : name;
  const generate = generatesLoad(name) ? generateWithLoad : generateForCase;
  if (targetOf(pins).isSimulated) {
    const settings = withDimensions(seed, chosen, generate(seed, swarm, chosen), swarm);
    return resolveOptions(chosen, settings, () => seed);
  }
  if (onTarget === undefined) throw new Error('a seed on real servers needs their extension');
  if (!capabilitiesOf(chosen).searchesMemory)
    return onTarget(seed, chosen, generate(seed, swarm, chosen), swarm);
  // The case varies its settings itself, and a fault would hide what it looks for.
  const runTime = swarm.searchTime ?? swarm.runTime;
  const { runTimeUs = 0 } = generateSettings(seed, { ...swarm, runTime });
  return onTarget(seed, chosen, { ...pins, runTimeUs }, swarm);
}

function generateWithLoad(seed: string, swarm: Swarm, name: string): Settings {
  const stream = streamsOf(seed);
  const features = generateFeatures(stream, swarm, name as CaseName);
  const settings = withPins(generateLoad(seed, stream, swarm, features), swarm.pins);
  return completed(seed, name, settings);
}

/** Settings for a soak of one case. */
function generateForCase(seed: string, swarm: Swarm, name: string): Settings {
  const { pins } = swarm;
  const { profile } = targetOf(pins).versionOf(pins.profile);
  const kind = kindNamed(name);
  const isBuiltIn = kind !== undefined;
  const mayBreach = mayBreachOn(profile, name, pins);
  const base = { ...knownTo(profile, generateSettings(seed, swarm, mayBreach)), ...pins };
  const stream = streamsOf(seed);
  const isLedger = aimsAtWork({ ...pins, case: name });
  const settings = isLedger
    ? withPins(generateLedger(stream, base, swarm), pins)
    : { ...base, ...generateFaults(stream, base, swarm) };
  // A user's case may not be prepared for cancelled statements or for a short GC lifetime.
  // A table in production keeps TiDB's delays, and the probe that its version has by default.
  if (!isBuiltIn || pins.rows !== undefined) return settings;
  // The preset's own defaults decide whether its quota probe runs.
  if (isLedger && swarm.keepsPreset) return completed(seed, name, settings);
  const probes =
    mayBreach && (kind.capabilities?.probesQuota === true || stream('probe').chance(1, 2));
  return completed(seed, name, { ...(probes && { quotaProbe: 'on' }), ...settings });
}

function generateLedger(stream: Streams, base: Settings, swarm: Swarm): Generated {
  // The user asks about one table under one quota, so only the cluster and its faults may vary.
  if (base.rows !== undefined)
    return { ...generateCluster(stream, base), ...generateFaults(stream, base, swarm) };
  const isLong = (base.runTimeUs ?? 0) > LONG_RUN_US || Boolean(base.ledgerAgeUs);
  if (isLong && swarm.pins.preset === 'oom') return generateLongLedger(stream, base, swarm);
  if (swarm.keepsPreset)
    return { ...generateCluster(stream, base), ...generateFaults(stream, base, swarm) };
  const primaryKey = pick(stream('primary-key'), ['clustered', 'nonclustered']);
  return { ...base, ...generateFaults(stream, base, swarm), primaryKey };
}

/** Adds the settings that are generated for every built-in case. */
function completed(seed: string, name: string, settings: Settings): Settings {
  const { runTimeUs } = settings;
  const added = generateBackground(
    streamsOf(seed),
    capabilitiesOf(name).verifiesTransfers ? settings : { runTimeUs },
  );
  // Only a pinned GC lifetime can be that short.
  return withPins(
    added,
    collectsStaleReads(settings) ? { ...settings, verifyFrom: 'leader' } : settings,
  );
}
