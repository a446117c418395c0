import { setImmediate } from 'node:timers/promises';
import type { PhasesInput, PhasesResult } from './input-and-result.ts';
import { runPhases } from './run-phases.ts';

/** Like `simulate`, but an unhandled rejection in the case ends the run instead of the process. */
export async function runPhasesOnNode(input: PhasesInput): Promise<PhasesResult> {
  let stray: { readonly error: unknown } | undefined;
  const keep = (error: unknown): void => {
    stray ??= { error };
  };
  process.on('unhandledRejection', keep);
  try {
    return await runPhases({ ...input, stray: () => stray });
  } finally {
    // Statements of the sessions closed at the end are rejected a tick later.
    await setImmediate();
    process.off('unhandledRejection', keep);
  }
}
