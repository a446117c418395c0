import { availableParallelism } from 'node:os';
import { UsageError } from '../../base/usage-error.ts';
import { parseFlag, parseJobs } from '../../runner/request/parse-flags.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { REDIS_ADDRESS } from '../flags/redis-address.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { sayFor } from '../shared/output.ts';
import type { WorkerFlags } from './worker-options.ts';

/** Time for the last output to be written; wall ms. */
const EXIT_DELAY_MS = 500;

/**
 * `wavetank worker`: runs seeds from a queue until interrupted. Without `--queue` it is a child
 * process of `soak`, `mutants` or `reproduce`, and runs the tasks of its parent.
 */
export async function workerCommand(flags: WorkerFlags): Promise<number> {
  const url = parseFlag('queue', REDIS_ADDRESS, flags.queue);
  if (url !== undefined) return takeFrom(url, flags);
  if (process.send === undefined) {
    throw new UsageError(
      'worker: give the address of the queue, as in --queue redis://localhost:6379',
    );
  }
  const { workForParent } = await import('../../runner/worker/worker-loop.ts');
  workForParent();
  return EXIT.valid;
}

async function takeFrom(url: string, flags: WorkerFlags): Promise<number> {
  const jobs = parseJobs(flags) ?? availableParallelism();
  const { serveQueue } = await import('../../extensions/queue/serve-queue.ts');
  const say = sayFor(flags);
  const stop = new AbortController();
  const interrupt = new Interrupt(() => {
    say('stopping; other workers take over the running seeds (press Ctrl-C again to stop at once)');
    stop.abort();
  });
  const done = (seed: string, outcome: string): void => say(`seed ${seed} ${outcome}`);
  try {
    await serveQueue({ url, jobs, program: ownProgram(), stop: stop.signal, done });
  } finally {
    interrupt.dispose();
    // While Redis is unreachable, BullMQ keeps retry timers that would keep the process alive.
    setTimeout(() => process.exit(), EXIT_DELAY_MS).unref();
  }
  return EXIT.valid;
}
