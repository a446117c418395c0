/** The ledger's verifications at full size, each with when and how it ended. */

import type { PressureEnding } from '../../checker/quota/pressure-record.ts';
import { scaleIn } from '../../checker/rows/size.ts';
import type { VerificationUsage } from '../model/real-cluster.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunReport } from '../model/run-report.ts';
import { panickedStatement } from '../wording/panics.ts';

export interface DrawnVerification extends Omit<VerificationUsage, 'ending' | 'endedUs'> {
  /** Several if the report does not tell them apart; the worst is the first. */
  readonly endings: readonly [PressureEnding, ...PressureEnding[]];
}

const ERRORS = ['panicked', 'cancelled', 'interrupted'] as const;

/**
 * A report without the rows of its verifications has every error as `cancelled`. Its counters say
 * which kinds of error there were.
 */
export function drawnVerifications(
  report: Pick<RunReport, 'summary' | 'headline' | 'memory' | 'realCluster' | 'verificationUsage'>,
): DrawnVerification[] {
  const { memory, size } = countersOf(report.summary);
  const breaches = memory?.verification ?? memory?.breaches;
  const [worst = 'cancelled', ...others] = ERRORS.filter((ending) => breaches?.[ending]);
  const panickedAtUs = panickedStatement(report)?.beganUs;
  const usages = report.verificationUsage ?? report.realCluster?.verifications ?? [];
  const scale = scaleIn(size);
  return usages.map(({ ending, endedUs, ...usage }) => {
    const { quotaBytes, memoryBytes, rows } = usage;
    const drawn = {
      ...usage,
      atUs: endedUs ?? usage.atUs,
      quotaBytes: scale * quotaBytes,
      ...(memoryBytes !== undefined && { memoryBytes: scale * memoryBytes }),
      ...(rows !== undefined && { rows: scale * rows }),
    };
    if (ending !== 'cancelled' || usage.rows !== undefined) return { ...drawn, endings: [ending] };
    return { ...drawn, endings: usage.atUs === panickedAtUs ? ['panicked'] : [worst, ...others] };
  });
}
