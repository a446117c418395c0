import { compose } from '../../checker/checker.ts';
import type { Attempt, AttemptResult } from '../../reports/model/attempt.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhases } from '../phases/run-phases.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from './assemble.ts';

/**
 * Simulates a run in memory and reports progress. Also runs in the report page, so no Node APIs.
 */
export async function attempt(
  { options, without, untilUs }: Attempt,
  drain: () => Promise<void>,
  reached: (nowUs: number) => void,
): Promise<AttemptResult> {
  let nowUs = 0;
  const observer = {
    ...UNWATCHED,
    step: (state: { readonly nowUs: number }) => {
      nowUs = state.nowUs;
      reached(nowUs);
    },
    stopping: () => without.length === 0 && nowUs >= untilUs,
  };
  const input = assemble(options as RunOptions, observer, drain);
  const faults = input.plan.faults.filter((_, index) => !without.includes(index));
  const result = await runPhases({ ...input, plan: { faults } });
  const { hash, simulatedUs } = result;
  return { ...compose(result.checks), hash, simulatedUs };
}
