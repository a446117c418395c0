import { count, counted } from '../../base/counted.ts';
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
  describe({ recovered, collapsed, notChecked }, verdicts): Described {
    const decided = recovered + collapsed;
    if (decided === 0) return {};
    const figures = `the load recovered in ${count(recovered)} of ${counted(decided, 'comparison')}`;
    const details = [
      `the load was compared ${counted(decided + notChecked, 'time')} with that before the faults`,
      ...(notChecked > 0 ? [`${count(notChecked)} of these could not decide`] : []),
    ];
    const row = verdictRow(verdicts, 'throughput returned after the faults', figures);
    return { row: { ...row, details } };
  },
  situations: ({ recovered, collapsed }) => ({ recovery: recovered + collapsed }),
  // A collapse is compared as a failure.
  figures: () => [],
};
