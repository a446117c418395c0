/** The reader of `summary.json`. */
import { ifPossible } from '../../../base/if-possible.ts';
import { worstFailureFirst } from '../../../reports/failures/rank.ts';
import { targetOf } from '../../settings/target.ts';
import { FileFormat } from '../../store/file-format.ts';
import { upgradedSoakSummary } from '../../store/upgrade/soak-results.ts';
import { withRowViolations } from '../../store/upgrade/soak-rows.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import type { SoakReport } from '../summary/soak-report.ts';

export const SUMMARY_FORMAT = new FileFormat<SoakReport>({ 2: toFormat2 });

function toFormat2(stored: SoakReport): SoakReport {
  const report = withRowViolations(upgradedSoakSummary(stored));
  return { ...report, failures: report.failures.toSorted(worstFailureFirst) };
}

/** Undefined if the file is missing or damaged. */
export function readSoakSummary(path: string, { swarm }: SoakPlan): SoakReport | undefined {
  return ifPossible(() => {
    const report = SUMMARY_FORMAT.read(path);
    if (report.schema !== 'wavetank.soak/1') return undefined;
    // The earliest releases recorded the target only in the plan.
    const { target = swarm.product ?? targetOf(swarm.pins).product } = report;
    return { ...report, target };
  });
}
