import { Interrupt } from '../../commands/shared/interrupt.ts';
import { sayFor } from '../../commands/shared/output.ts';
import type { WorkerFlags } from '../../commands/worker/worker-options.ts';
import { parseJobs } from '../../runner/request/parse-flags.ts';
import { fittingJobs } from '../../runner/run/resources.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { serveQueue } from './serve-queue.ts';

/** Time for the last output to be written; wall ms. */
const EXIT_DELAY_MS = 500;

/** `wavetank worker --queue`: runs the seeds of a queue until it is interrupted. */
export async function takeFrom(url: string, flags: WorkerFlags): Promise<number> {
  const jobs = parseJobs(flags) ?? fittingJobs();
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
