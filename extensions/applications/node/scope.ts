import { AsyncLocalStorage } from 'node:async_hooks';
import type { Rng } from '../../../cluster/sim/rng.ts';
import type { RequestId } from './kernel.ts';
import type { NodeProcess } from './node-process.ts';

/** The owner of the running code. Node passes it on through every promise and callback. */
export interface AsyncScope {
  readonly process: NodeProcess;
  /** The request that the code serves; absent for background work. */
  readonly request?: RequestId | undefined;
  /** The asynchronous context of the call from across the link that this code continues. */
  readonly origin?: number | undefined;
  /** Marks work that the simulation waits for, such as reading a file. Its timers are real. */
  readonly isReal?: true;
  /** Replaces the random streams of the process. */
  readonly random?: Rng;
}

/** `null` marks Wavetank's own code. */
export const scopes = new AsyncLocalStorage<AsyncScope | null>();

/** The owner of code that has no scope: none in the test's process, which the runner shares. */
let defaultScope: AsyncScope | undefined;

export function ownAllCode(process: NodeProcess): void {
  defaultScope = { process };
}

/** The scope of the running code, unless its run is over. */
export function activeScope(): AsyncScope | undefined {
  const scope = scopes.getStore();
  if (scope === undefined) return defaultScope;
  return scope?.process.loop.isStopped === false ? scope : undefined;
}

/** Runs code that belongs to no simulated process. */
export function unscoped<T>(work: () => T): T {
  return scopes.run(null, work);
}
