import type { Command } from 'commander';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { withOut } from '../flags/setting-options.ts';

export type ReportFlags = OutFlags & { readonly open: boolean };

const EXAMPLES = `
Examples:
  npx wavetank report                         the newest run, soak or reproduction
  npx wavetank report last                    the newest run
  npx wavetank report store/ledger/20261121T070000Z-7 --no-open`;

export function withReportOptions(command: Command): Command {
  return withOut(command)
    .description('open the report of a run or a soak in a browser, also while it is running')
    .option('--no-open', 'only write the page and print its path')
    .addHelpText('after', EXAMPLES);
}
