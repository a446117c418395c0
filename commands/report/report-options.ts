import type { Command } from 'commander';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { withOut } from '../flags/setting-options.ts';

export type ReportFlags = OutFlags & { readonly open: boolean };

export function withReportOptions(command: Command): Command {
  return withOut(command)
    .description('open the report of a run or a soak in a browser, also while it is running')
    .option('--no-open', 'only write the page and print its path');
}
