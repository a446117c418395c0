import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';

export type WorkerFlags = Pick<OutputFlags, 'quiet'> & Texts<'queue' | 'jobs'>;

/** Default number of seeds that run in parallel. */
export const WORKER_JOBS = availableParallelism();

export function withWorkerOptions(command: Command): Command {
  return command
    .description('run seeds for soaks that use --queue, on any machine')
    .option('--queue <url>', 'address of the Redis server, such as redis://localhost:6379')
    .option('--jobs <n>', 'number of worker processes (default: one per core)')
    .option('--quiet', 'print nothing');
}
