import type { Command } from 'commander';
import type { CommandOptions } from '../../commands/extension-points.ts';

export function declareCommand(command: Command): Command {
  return command
    .argument('<tidb.log...>')
    .description('find the memory incidents in TiDB, slow-query and kernel logs, and explain them')
    .option('--json', 'print the result as one JSON object');
}

export const HELP_PAGE: CommandOptions['HELP_PAGE'] = {
  common: ['json'],
  examples: ['explain tidb.log tidb-slow.log', 'explain logs.zip'],
  ignoresConfig: true,
};
