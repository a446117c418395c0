import type { Command } from 'commander';

export function withInitOptions(command: Command): Command {
  return command
    .description(
      'write harness.config.yaml and GitHub Actions workflows for this project, unless they exist',
    )
    .option(
      '--target <where>',
      'sim, or local for real servers (default: local in a checkout of TiDB, otherwise sim)',
    );
}
