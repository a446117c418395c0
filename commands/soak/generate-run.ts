/**
 * The run of a seed: a pure function of the seed and the soak's plan. A stored soak keeps the
 * generator version that it started with, so a change must leave the earlier versions as they are.
 *
 * | version | release | generates |
 * |---|---|---|
 * | none | 0.1.0 | the settings of one case (`swarm.ts`) |
 * | 2 | 0.2.0 | also storms; without a named case, the case, the TiDB version and the load |
 * | 3 | | also generated SQL, quota breaches in every case and version, and background work |
 */

import { kindNamed } from '../../cases/index.ts';
import { cancelsWithoutPanic } from '../../checker/quota/quota-evidence.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { generateBackground } from './generate/background.ts';
import { type Generated, streamsOf, withPins } from './generate/draws.ts';
import { FAULT_POINTS, generateFaults } from './generate/faults.ts';
import { featuresOfVersion2, generateFeatures } from './generate/features.ts';
import { generateLoad } from './generate/load.ts';
import { knownTo, pinsBreaches } from './generate/memory.ts';
import { onTarget } from './generate-on-target.ts';
import type { SoakPlan } from './soak-folder.ts';
import { generateSettings, type Swarm } from './swarm.ts';

/** The case name of a soak that runs every case. */
export const ALL_CASES = 'all';

/** The generator version that introduced a nemesis, unless it was the first. */
const NEMESIS_VERSIONS: Readonly<Record<string, number>> = {
  far_node: 2,
  reset: 2,
  storm: 2,
  'region-shuffle': 2,
  [FAULT_POINTS]: 3,
};

export function hasNemesis(draws: Swarm['draws'], name: string): boolean {
  return (NEMESIS_VERSIONS[name] ?? 1) <= (draws ?? 1);
}

const GENERATED_SQL = 'generated-sql';

interface GeneratedRun {
  readonly case: string;
  readonly settings: Settings;
}

/** Whether a soak of this name generates every setting, including the load. */
export function generatesLoad(name: string): boolean {
  return name === ALL_CASES || name === GENERATED_SQL;
}

export function optionsOfSeed(seed: string, { case: name, swarm }: SoakPlan): RunOptions {
  const { application, pins } = swarm;
  if (application !== undefined) {
    const { runTimeUs = 0 } = generateSettings(seed, swarm);
    return resolveOptions(name, { ...pins, runTimeUs }, () => seed, application);
  }
  const generated = generatesLoad(name)
    ? generateAnyCase(seed, swarm, name === ALL_CASES ? undefined : GENERATED_SQL)
    : { case: name, settings: generateForCase(seed, swarm, name) };
  if (pins.target !== undefined) return onTarget(seed, generated, swarm);
  return resolveOptions(generated.case, generated.settings, () => seed);
}

function generateAnyCase(seed: string, swarm: Swarm, named?: typeof GENERATED_SQL): GeneratedRun {
  const stream = streamsOf(seed);
  const isEarlier = (swarm.draws ?? 1) < 3;
  const features = (isEarlier ? featuresOfVersion2 : generateFeatures)(seed, stream, swarm, named);
  const load = generateLoad(seed, stream, swarm, features);
  const settings = withPins(load, swarm.pins);
  return {
    case: features.case,
    settings: isEarlier ? settings : completed(seed, features.case, settings, swarm),
  };
}

/** Settings for a soak of one case. */
function generateForCase(seed: string, swarm: Swarm, name: string): Settings {
  const { draws = 1, pins } = swarm;
  const { profile = DEFAULTS.profile } = pins;
  const kind = kindNamed(name);
  // A user's case may not be prepared for cancelled statements or for a short GC lifetime.
  const isEarlier = draws < 3 || kind === undefined;
  const mayBreach = cancelsWithoutPanic(profile) || !(isEarlier || pinsBreaches(pins));
  const base = { ...knownTo(profile, generateSettings(seed, swarm, mayBreach)), ...pins };
  if (draws < 2) return base;
  const stream = streamsOf(seed);
  const settings = { ...base, ...generateFaults(stream, base, swarm) };
  if (isEarlier) return settings;
  const probes = mayBreach && (kind.probesQuota === true || stream('probe').chance(1, 2));
  return completed(seed, name, { ...(probes && { quotaProbe: 'on' }), ...settings }, swarm);
}

/** Adds the settings that version 3 generates for every case. */
function completed(seed: string, name: string, settings: Settings, { pins }: Swarm): Settings {
  const { profile = DEFAULTS.profile, runTimeUs } = settings;
  const isExpected = !cancelsWithoutPanic(profile) && !pinsBreaches(pins);
  const added: Generated = {
    ...generateBackground(streamsOf(seed), name === 'ledger' ? settings : { runTimeUs }),
    knownPanic: isExpected ? 'expect' : undefined,
  };
  return withPins(added, settings);
}
