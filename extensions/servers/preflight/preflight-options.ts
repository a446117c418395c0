import type { Command } from 'commander';
import type { CommandOptions } from '../../../commands/extension-points.ts';
import { withOutput, withSettings } from '../../../commands/flags/setting-options.ts';
import { DEFAULTS_APPLY, KEYS } from '../../../commands/help/help-pages.ts';

export function declareCommand(command: Command): Command {
  return withOutput(withSettings(command.argument('[case]')))
    .description('check real servers before a run: try each privilege and each kind of fault once')
    .option('--plan <file>', 'try the kinds of fault in this plan file')
    .option('--force', 'also inject a fault whose undo command fails on a healthy server');
}

export const HELP_PAGE: CommandOptions['HELP_PAGE'] = {
  common: ['target', 'password-file', 'nemesis', 'plan', 'force', 'json'],
  examples: [
    'preflight ledger --target mysql://root@127.0.0.1:4000',
    'preflight ledger --target processes:./my-servers.yaml',
  ],
  notes: ['It takes the flags of run, and injects real faults.'],
  details: [KEYS, DEFAULTS_APPLY],
  readsSettings: true,
};
