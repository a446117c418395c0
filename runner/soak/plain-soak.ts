import { ALL_CASES } from '../../cases/index.ts';
import { NEMESES } from '../../nemesis/index.ts';
import type { RunOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import type { SoakPlan } from './folder/soak-record.ts';
import { optionsOfSeed } from './generate-run.ts';
import { GENERATOR_VERSION } from './swarm.ts';
import { ANY_RUNS } from './swarm-run-time.ts';

/** The plan of `wavetank soak` without other flags than `pins`. */
export function plainSoak(name = ALL_CASES, pins: Settings = {}): SoakPlan {
  const nemeses = NEMESES.map((nemesis) => nemesis.name);
  const swarm = { pins, nemeses, runTime: ANY_RUNS, generatorVersion: GENERATOR_VERSION };
  return { case: name, swarm, checkDeterminism: false };
}

export function optionsOfPlainSeed(seed: number, name?: string, pins?: Settings): RunOptions {
  return optionsOfSeed(String(seed), plainSoak(name, pins));
}
