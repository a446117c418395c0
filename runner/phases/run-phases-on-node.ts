import { setImmediate } from 'node:timers/promises';
import type { PhasesControl, PhasesInput, PhasesResult } from './input-and-result.ts';
import { runPhases } from './run-phases.ts';

/** Like `runPhases`, but an unhandled rejection in the case ends the run instead of the process. */
export async function runPhasesOnNode(
  input: PhasesInput,
  control?: PhasesControl,
): Promise<PhasesResult> {
  let stray: { readonly error: unknown } | undefined;
  const keep = (error: unknown): void => {
    stray ??= { error };
  };
  process.on('unhandledRejection', keep);
  try {
    return await runPhases(input, { ...control, stray: () => stray });
  } finally {
    // Statements of the sessions closed at the end are rejected a tick later.
    await setImmediate();
    process.off('unhandledRejection', keep);
  }
}
