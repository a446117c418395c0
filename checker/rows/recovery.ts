import type { RecoveryPeriod } from '../recovery/summary.ts';
import { type Described, type RunCheck, verdictRow } from './run-check.ts';

/** The periods of `progress.recovery`, by result. */
export type RecoveryCounts = {
  /** The load returned to its undisturbed level. */
  readonly recovered: number;
  /** It did not, and nothing harmless could explain that. */
  readonly collapsed: number;
  /** The others. */
  readonly notChecked: number;
};

export const RECOVERY: RunCheck<RecoveryCounts> = {
  name: 'recovery',
  start: () => ({
    count({ recovery }) {
      const countOf = (wanted: RecoveryPeriod['result']): number =>
        recovery.filter(({ result }) => result === wanted).length;
      if (recovery.length === 0) return undefined;
      return {
        recovered: countOf('recovered'),
        collapsed: countOf('collapsed'),
        notChecked: countOf('not checked'),
      };
    },
  }),
  describe({ recovered, collapsed }, verdicts): Described {
    if (recovered + collapsed === 0) return {};
    const outcome = collapsed === 0 ? 'returned' : 'did not always return';
    const words = `throughput ${outcome} after the faults`;
    return { row: verdictRow(verdicts, words, words) };
  },
  situations: ({ recovered, collapsed }) => ({ recovery: recovered + collapsed }),
};
