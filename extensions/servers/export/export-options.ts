import type { Command } from 'commander';
import type { CommandOptions } from '../../../commands/extension-points.ts';

export function declareCommand(command: Command): Command {
  return command
    .description('convert a plan to a Chaos Mesh Workflow, for a cluster on Kubernetes')
    .requiredOption('--chaos-mesh <plan>', 'plan file, as wavetank plan prints it')
    .option('--cluster <name>', 'name of the TidbCluster', 'basic')
    .option('--target <where>', 'kubernetes:<namespace>/<cluster>: look the names of its pods up')
    .option('--namespace <name>', 'namespace of the pods', 'default')
    .option('--run-time <duration>', 'length of the run; later faults are an error', '24h')
    .option('--skip-unsupported', 'skip faults that Chaos Mesh does not support');
}

export const HELP_PAGE: CommandOptions['HELP_PAGE'] = {
  common: ['chaos-mesh', 'namespace', 'cluster', 'target', 'run-time', 'skip-unsupported'],
  examples: ['export --chaos-mesh plan.yaml --namespace tidb > workflow.yaml'],
  ignoresConfig: true,
};
