import pLimit from 'p-limit';
import type { Verdict } from '../../../checker/checker.ts';
import { type PhasesResult, UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../../runner/phases/run-phases-on-node.ts';
import { judgeRun } from '../../../runner/report/judge-run.ts';
import { drain } from '../../../runner/run/drain.ts';
import { type Given, loadDefinitions } from '../../../runner/run/load-definitions.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import type { PlannedOptions } from '../../../runner/shrink/failing-run.ts';
import { assemble } from '../../../runner/simulation/assemble.ts';
import { AppRun } from '../workload/app-run.ts';

/** Runs of concurrent tests take turns, because they share the variables of their definitions. */
export const inTurn = pLimit(1);

/** A run in memory. */
export interface SeedRun extends Verdict {
  /** Its options, with the plan that it had. */
  readonly options: PlannedOptions;
  readonly result: PhasesResult;
}

/** Runs one seed in this process, and saves nothing. */
export function runSeed(
  requested: RunOptions,
  given: Given,
  stopping: (run: AppRun<unknown> | undefined) => boolean,
): Promise<SeedRun> {
  return inTurn(async () => {
    const { options, kind } = await loadDefinitions(requested, given);
    const observer = { ...UNWATCHED, stopping: (): boolean => stopping(appRunOf(input)) };
    const input = assemble(options, observer, drain, kind);
    const result = await runPhasesOnNode(input);
    const { verdict, cause, check } = judgeRun(result, options);
    return { verdict, cause, check, options: { ...options, plan: input.plan }, result };
  });
}

export function appRunOf({
  embedding,
}: {
  readonly embedding?: unknown;
}): AppRun<unknown> | undefined {
  return embedding instanceof AppRun ? embedding : undefined;
}
