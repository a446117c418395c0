import { NEMESES } from '../../nemesis/index.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { ALL_CASES } from '../../runner/soak/all-cases.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { GENERATOR_VERSION } from '../../runner/soak/swarm.ts';
import { ANY_RUNS } from '../../runner/soak/swarm-run-time.ts';

/** The options of a seed of `wavetank soak` without flags. */
export function optionsOfPlainSeed(seed: number, name = ALL_CASES): RunOptions {
  const nemeses = NEMESES.map((nemesis) => nemesis.name);
  const swarm = { pins: {}, nemeses, runTime: ANY_RUNS, draws: GENERATOR_VERSION } as const;
  return optionsOfSeed(String(seed), { case: name, swarm, checkDeterminism: false });
}
