import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { withOut } from '../flags/setting-options.ts';

export type ReportFlags = OutFlags &
  Pick<OutputFlags, 'json' | 'verbose'> &
  Texts<'prune' | 'maxSize'> & {
    readonly open: boolean;
    readonly night?: true;
    readonly lastPassed?: true;
  };

export function withReportOptions(command: Command): Command {
  return withOut(command)
    .description('open the report of a run or a soak, also while it is running, or compare two')
    .option('--no-open', 'only write the page and print its path')
    .option('--json', 'with two results: print their comparison as one JSON object')
    .option('--verbose', 'with two results: print every failure and every figure')
    .option(
      '--night',
      'summarise the last night; in GitHub Actions, also for the job and its issue',
    )
    .option('--prune <age>', 'delete the soaks that are older, such as 14d')
    .option('--max-size <size>', 'delete saved runs of soaks until the results folder fits')
    .option('--last-passed', 'print the commit of the last night that passed, or else HEAD');
}
