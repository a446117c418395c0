import { count, counted } from '../base/counted.ts';
import { SECOND_US } from '../base/time-units.ts';
import { span } from '../base/virtual-time.ts';
import type { RecoveryPeriod } from '../checker/recovery/summary.ts';
import type { Coverage, RecoveryCounts } from './model/coverage.ts';
import { signed } from './wording.ts';

export function describeDowntime(seconds: number): string {
  return seconds === 0 ? 'under 0.1 s' : span(seconds * SECOND_US);
}

/** The row of the result on recovery and the worst downtime; none if neither was measured. */
export function recoveryRows({
  downtime: [worst] = [],
  recovery,
}: Pick<Coverage, 'downtime' | 'recovery'>): [name: string, value: string][] {
  const parts = [
    recovery && describeDecided(recovery),
    worst && `worst downtime ${describeDowntime(worst.worstSeconds)} (${worst.fault})`,
  ].filter(Boolean);
  return parts.length === 0 ? [] : [['recovery', parts.join('; ')]];
}

function describeDecided({ recovered, collapsed }: RecoveryCounts): string {
  const periods = counted(recovered + collapsed, 'period');
  if (collapsed > 0) return signed('invalid', `collapsed in ${count(collapsed)} of ${periods}`);
  return recovered === 0 ? '' : signed('valid', `recovered in ${periods}`);
}

/** The part of the row `not checked`; empty if every period was decided. */
export function recoveryGap(
  counts: RecoveryCounts | undefined,
  periods: readonly RecoveryPeriod[] = [],
): string {
  if (!counts?.notChecked) return '';
  const undecided = `recovery in ${counted(counts.notChecked, 'period')}`;
  const last = periods.findLast(({ reason }) => reason !== undefined);
  if (last === undefined) return undecided;
  const rates = `${last.load.perSecond} operations/s, undisturbed ${last.baseline.perSecond}`;
  return `${undecided}: ${last.reason} (${rates})`;
}
