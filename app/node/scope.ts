import { AsyncLocalStorage } from 'node:async_hooks';
import type { Rng } from '../../cluster/sim/rng.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Activity } from '../sql/statement.ts';

/** The owner of the running code. Node passes it on through every promise and callback. */
export interface Scope {
  readonly process: SimulatedProcess;
  /** The request that the code serves; absent for background work. */
  readonly request?: Activity | undefined;
  /** Marks work that the simulation waits for, such as loading a package. Its timers are real. */
  readonly isReal?: true;
  /** Replaces the random streams of the process. */
  readonly random?: Rng;
}

/** Empty for all other code, such as the simulator and the test runner. */
export const scopes = new AsyncLocalStorage<Scope | undefined>();

/** The scope of the running code, unless its run is over. */
export function activeScope(): Scope | undefined {
  const scope = scopes.getStore();
  return scope?.process.machine.isStopped === false ? scope : undefined;
}

/** Runs code that belongs to no simulated process. */
export function unscoped<T>(work: () => T): T {
  return scopes.run(undefined, work);
}
