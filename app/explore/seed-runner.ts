import pLimit from 'p-limit';
import { compose, type Verdict } from '../../checker/checker.ts';
import { type Given, loadDefinitions } from '../../runner/run/load-definitions.ts';
import { drain } from '../../runner/run/run.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import type { PlannedOptions } from '../../runner/shrink/failing-run.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { simulateOnNode } from '../../runner/simulation/simulate-on-node.ts';
import { type SimulationResult, UNWATCHED } from '../../runner/simulation/simulation.ts';

/** Runs of concurrent tests take turns, because they share the state of packages. */
export const inTurn = pLimit(1);

/** A run in memory. */
export interface SeedRun extends Verdict {
  /** Its options, with the plan that it had. */
  readonly options: PlannedOptions;
  readonly result: SimulationResult;
}

/** Runs one seed in this process, and saves nothing. */
export function runSeed(
  requested: RunOptions,
  given: Given,
  stopping: () => boolean,
): Promise<SeedRun> {
  return inTurn(async () => {
    const { options, kind } = await loadDefinitions(requested, given);
    const input = assemble(options, { ...UNWATCHED, stopping }, drain, kind);
    const result = await simulateOnNode(input);
    return { ...compose(result.checks), options: { ...options, plan: input.plan }, result };
  });
}
