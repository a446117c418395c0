import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { jobsOption, withOut, withOutput } from '../flags/setting-options.ts';

export type ShrinkFlags = OutputFlags &
  OutFlags &
  Texts<'budget' | 'jobs' | 'failure'> & { readonly keep?: true };

const MINUTE_MS = 60_000;
/** Trials as long as the saved run for which the default budget has room. */
const FULL_TRIALS = 5;
/** It also has room for this many trials of one round of faults, which take at most that long. */
const ROUND_TRIALS = { count: 50, mostMs: 5000 };
/** Default of `--budget` for each finding of a real server. */
export const FINDING_BUDGET_MS = 2 * MINUTE_MS;

/**
 * Default of `--budget`, in whole minutes; wall ms.
 *
 * @param trialMs the wall time that the saved run took up to its failure
 */
export function defaultBudgetMs(trialMs: number): number {
  const roundsMs = ROUND_TRIALS.count * Math.min(trialMs, ROUND_TRIALS.mostMs);
  return MINUTE_MS * Math.max(1, Math.ceil(Math.max(roundsMs, FULL_TRIALS * trialMs) / MINUTE_MS));
}

export function withShrinkOptions(command: Command): Command {
  return withOutput(withOut(command))
    .description('find the smallest run that fails in the same way as a saved one')
    .option('--failure <number>', "the failure with this number in the run's result (default: 1)")
    .option(
      '--budget <duration>',
      `wall time limit (default: ${defaultBudgetMs(0) / MINUTE_MS}m to ${defaultBudgetMs(ROUND_TRIALS.mostMs) / MINUTE_MS}m, or ${FULL_TRIALS} times the wall time up to the failure, and longer on a busy machine; ${FINDING_BUDGET_MS / MINUTE_MS}m for each finding of a real server)`,
    )
    .option(
      '--keep',
      'add the smallest run or script to the configuration, as a scenario that every soak runs',
    )
    .addOption(jobsOption());
}
