import { setImmediate } from 'node:timers/promises';
import { simulate } from './simulate.ts';
import type { SimulationInput, SimulationResult } from './simulation.ts';

/** Like `simulate`, but an unhandled rejection in the case ends the run instead of the process. */
export async function simulateOnNode(input: SimulationInput): Promise<SimulationResult> {
  let stray: { readonly error: unknown } | undefined;
  const keep = (error: unknown): void => {
    stray ??= { error };
  };
  process.on('unhandledRejection', keep);
  try {
    return await simulate({ ...input, stray: () => stray });
  } finally {
    // Statements of the sessions closed at the end are rejected a tick later.
    await setImmediate();
    process.off('unhandledRejection', keep);
  }
}
