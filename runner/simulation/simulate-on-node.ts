import { setImmediate } from 'node:timers/promises';
import { simulate } from './simulate.ts';
import type { SimulationInput, SimulationResult } from './simulation.ts';

/** As `simulate`; a promise of the case that fails unawaited ends the run, not the process. */
export async function simulateOnNode(input: SimulationInput): Promise<SimulationResult> {
  let stray: { readonly error: unknown } | undefined;
  const keep = (error: unknown): void => {
    stray ??= { error };
  };
  process.on('unhandledRejection', keep);
  try {
    return await simulate({ ...input, stray: () => stray });
  } finally {
    // Sessions that were closed at the end fail a moment later.
    await setImmediate();
    process.off('unhandledRejection', keep);
  }
}
