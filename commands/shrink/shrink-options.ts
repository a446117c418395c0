import type { Command } from 'commander';
import type { OutputFlags } from '../flags/common-flags.ts';
import type { Texts } from '../flags/parse-flags.ts';
import type { OutFlags } from '../flags/resolve.ts';
import { jobsOption, withOut, withOutput } from '../flags/setting-options.ts';

export type ShrinkFlags = OutputFlags & OutFlags & Texts<'budget' | 'jobs'>;

/** Default of `--budget`; wall ms. */
export const BUDGET_MS = 60_000;

export function withShrinkOptions(command: Command): Command {
  return withOutput(withOut(command))
    .description(
      'find the smallest run with the same failure as a run, given by folder, name, or last',
    )
    .option('--budget <duration>', `wall time limit (default: ${BUDGET_MS / 1000}s)`)
    .addOption(jobsOption());
}
