import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { withOut } from '../flags/setting-options.ts';

export type ReportFlags = OutFlags &
  Pick<OutputFlags, 'json' | 'verbose'> & { readonly open: boolean };

export function withReportOptions(command: Command): Command {
  return withOut(command)
    .description('open the report of a run or a soak, also while it is running, or compare two')
    .option('--no-open', 'only write the page and print its path')
    .option('--json', 'with two results: print their comparison as one JSON object')
    .option('--verbose', 'with two results: print every failure and every figure');
}
