import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { EarlyEnd, EarlyEndReason } from '../../reports/model/run-summary.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';

/**
 * A run can end its load early, and still heal, do the final reads and decide every check. That
 * happens between two steps, so the same virtual time repeats it exactly (`--stop-at`).
 */

interface Meaning {
  /** Whether the user asked for this end beforehand. If not, the run covered less than planned. */
  readonly isPlanned: boolean;
  readonly text: string;
}

const MEANINGS: Readonly<Record<EarlyEndReason, Meaning>> = {
  'wall-time': {
    isPlanned: true,
    text: 'the workload ended when its wall time was over (--for or --until-failure)',
  },
  'stop-at': { isPlanned: true, text: 'the workload ended at the given time (--stop-at)' },
  panic: {
    isPlanned: true,
    text: 'the workload ended at the first session panic (--on-panic=finish)',
  },
  interrupt: { isPlanned: false, text: 'interrupted' },
  memory: { isPlanned: false, text: 'ended early because memory was running out' },
  disk: { isPlanned: false, text: 'ended early because the disk was almost full' },
  faults: { isPlanned: false, text: 'ended early because the plan had its maximum of faults' },
};

/** The progress message when the workload ends. */
export function describeEnding(end: EarlyEnd): string {
  return `the workload ends after ${lengthOf(end)}: healing, then the final reads and checks`;
}

/** The remark on a run whose early end was planned. */
export function noteOf(end: EarlyEnd | undefined): string | undefined {
  return end && MEANINGS[end.reason].isPlanned ? MEANINGS[end.reason].text : undefined;
}

/**
 * Why a run covered less than was planned; undefined if it did not.
 *
 * @param checks all but `run.complete`
 */
export function shortfallOf(end: EarlyEnd, checks: readonly CheckResult[]): string | undefined {
  const { isPlanned, text } = MEANINGS[end.reason];
  if (isPlanned) return undefined;
  const havePassed = checks.every(({ verdict }) => verdict === 'valid');
  return havePassed
    ? `${text}; all checks passed for the ${lengthOf(end)} that the workload covered`
    : `${text}; the workload covered ${lengthOf(end)}`;
}

/** The options that repeat a run which ended early. A panic ends it again without help. */
export function stoppedAt(options: RunOptions, { reason, atSeconds }: EarlyEnd): RunOptions {
  if (reason === 'panic' || !targetOf(options).isSimulated) return options;
  return { ...options, stopAtUs: Math.round(atSeconds * SECOND_US) };
}

function lengthOf({ atSeconds }: EarlyEnd): string {
  return span(atSeconds * SECOND_US);
}
