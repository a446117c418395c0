import { UsageError } from '../../base/usage-error.ts';
import { loadExtension } from '../../extensions.ts';
import { parseFlag } from '../../runner/request/parse-flags.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { REDIS_ADDRESS } from '../flags/redis-address.ts';
import type { WorkerFlags } from './worker-options.ts';

/**
 * `wavetank worker`: runs seeds from a queue until interrupted. Without `--queue` it is a child
 * process of `soak` or `reproduce`, and runs the tasks of its parent.
 */
export async function workerCommand(flags: WorkerFlags): Promise<number> {
  const url = parseFlag('queue', REDIS_ADDRESS, flags.queue);
  if (url !== undefined) return (await loadExtension('queueWorker')).takeFrom(url, flags);
  if (process.send === undefined) {
    throw new UsageError(
      'worker: give the address of the queue, as in --queue redis://localhost:6379',
    );
  }
  const { workForParent } = await import('../../runner/worker/worker-loop.ts');
  workForParent();
  return EXIT.valid;
}
