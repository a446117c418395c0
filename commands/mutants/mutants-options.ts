import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { jobsOption, timeoutOption, withOut, withOutput } from '../flags/setting-options.ts';

export type MutantsFlags = OutputFlags &
  OutFlags &
  Texts<'jobs' | 'timeout' | 'cpu' | 'markdown'> & { readonly blind?: true };

export const MUTANTS_DEFAULTS = { jobs: 2, timeoutMs: 10 * 60 * 1000, cpuSeconds: 60 } as const;

export function withMutantsOptions(command: Command): Command {
  withOut(command, '"out" and "target"')
    .description('run each seeded defect (default: all); its checks must detect it')
    .addOption(jobsOption(MUTANTS_DEFAULTS.jobs))
    .addOption(timeoutOption(MUTANTS_DEFAULTS.timeoutMs))
    .option('--blind', 'see which seeded defects a soak finds without their tuned recipes')
    .option(
      '--cpu <duration>',
      `with --blind: CPU time of the soak for each defect (default: ${MUTANTS_DEFAULTS.cpuSeconds}s)`,
    )
    .option('--markdown <file>', 'also write the results as a Markdown page');
  return withOutput(command);
}
