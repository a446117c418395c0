import { PANIC_DEFAULTS } from '../settings/defaults.ts';
import type { RunOptions } from '../settings/options.ts';
import type { PhasesInput } from './input-and-result.ts';

export function panicPolicyOf({
  memory,
}: RunOptions): Pick<PhasesInput, 'finishesOnPanic' | 'expectsKnownPanic'> {
  return {
    finishesOnPanic: (memory.onPanic ?? PANIC_DEFAULTS.onPanic) === 'finish',
    expectsKnownPanic: (memory.knownPanic ?? PANIC_DEFAULTS.knownPanic) === 'expect',
  };
}
