import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import { jobsOption } from '../flags/setting-options.ts';

export type WorkerFlags = Pick<OutputFlags, 'quiet'> & Texts<'queue' | 'jobs'>;

export function withWorkerOptions(command: Command): Command {
  return command
    .description('run seeds for soaks that use --queue, on any machine')
    .option('--queue <url>', 'address of the Redis server, such as redis://localhost:6379')
    .addOption(jobsOption())
    .option('--quiet', 'print nothing');
}
