/**
 * The seed queue spreads a soak over several machines through Redis. This file connects the soak
 * to it: `queued-seeds.ts` enqueues the seeds and collects their results. On the other machines,
 * `queue-worker.ts` takes the seeds and runs them.
 */

import { formatCommand } from '../../base/format-command.ts';
import type { SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import type { SoakRecord } from '../../runner/soak/folder/soak-record.ts';
import { QueuedSeeds, SEEDS_QUEUED } from './queued-seeds.ts';

export async function openQueue(
  url: string,
  record: SoakRecord,
  say: (text: string) => void,
): Promise<{ readonly runner: SeedRunner; readonly jobs: number }> {
  const runner = await QueuedSeeds.open(url, record);
  const workers = await runner.workers();
  const there = workers === 0 ? 'no workers yet' : `workers: ${workers}`;
  say(
    `${there}; start more with: ${formatCommand('worker', [], { queue: { placeholder: '<this address>' } })}`,
  );
  return { runner, jobs: SEEDS_QUEUED };
}
