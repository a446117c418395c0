import { createHook } from 'node:async_hooks';
import type { NodeProcess } from '../node/node-process.ts';

/** The simulation gives up on real work that takes longer than this; wall ms. */
const PATIENCE_MS = 60_000;

/** Taken at once, because a test may install fake timers later. */
const wallMs = performance.now.bind(performance);

interface Job {
  readonly owner: NodeProcess;
  readonly at: Error;
  /** Only of a job whose result reaches the process whenever it is ready. */
  readonly request?: { readonly type: string; readonly resource: object };
}

/** Real work of the definition's code, such as reading a file. Virtual time stands still for it. */
export class RealWork {
  /** By async id, or by a key of their own. */
  private readonly jobs = new Map<number | object, Job>();
  private readonly completions = createHook({ before: (id) => void this.jobs.delete(id) });
  private sinceMs: number | undefined = undefined;

  /** Holds the simulation until the returned function is called. */
  hold(owner: NodeProcess): () => void {
    const job = { owner, at: new Error() };
    this.jobs.set(job, job);
    return () => void this.jobs.delete(job);
  }

  /** Holds the simulation for a request that no intercepted function has announced. */
  started(id: number, owner: NodeProcess, type: string, resource: object): void {
    this.jobs.set(id, { owner, at: new Error(), request: { type, resource } });
    this.completions.enable();
  }

  isPending(): boolean {
    if (this.jobs.size > 0) this.inspect();
    if (this.jobs.size > 0) return true;
    if (this.sinceMs !== undefined) this.stop();
    return false;
  }

  stop(): void {
    this.sinceMs = undefined;
    this.completions.disable();
  }

  private inspect(): void {
    this.sinceMs ??= wallMs();
    const racing: Job[] = [];
    for (const [key, job] of this.jobs) {
      const { type = '', resource = {} } = job.request ?? {};
      // A synchronous function of `crypto` creates a request too, but one without a callback.
      if (type.endsWith('REQUEST') && !Reflect.get(resource, 'ondone')) this.jobs.delete(key);
      else if (job.request !== undefined && !isModuleLoader(job)) racing.push(job);
    }
    const [first, second] = racing;
    second?.owner.escaped(`several ${first?.request?.type} jobs that end in any order`, second.at);
    if (wallMs() - this.sinceMs < PATIENCE_MS) return;
    const [stuck] = this.jobs.values();
    this.jobs.clear();
    stuck?.owner.escaped(
      `real work that did not end within ${PATIENCE_MS / 1000} s (it cannot wait for SQL or a timer)`,
      stuck.at,
    );
  }
}

/** Node's loader reads files concurrently, but evaluates them in a fixed order. */
function isModuleLoader({ at }: Job): boolean {
  return at.stack?.includes('node:internal/modules/') === true;
}
