/**
 * Most defects of memory control show only within a range of quotas, and any change in the tracked
 * memory moves that range. A script can therefore fail on the build alone although the base has
 * its defect. Whether the build needs clearly more memory is decided by `degradation.ts`.
 */
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import type { FindingRepeater } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';

/** The quotas that are tried, as multiples of the script's own. */
const FACTORS = [0.8, 1.25, 0.6, 2, 0.4, 4, 0.25, 8, 0.125];

/** Many scripts fail only in every other execution. */
const ROUNDS = 2;

interface BaseWork {
  readonly repeater: Pick<FindingRepeater, 'execute'>;
  readonly baseline: Baseline;
  stopping(): boolean;
}

/** Another quota under which the same script shows the finding on the base, if there is one. */
export async function otherQuotaOnBase(
  finding: ContractFinding,
  { repeater, baseline, stopping }: BaseWork,
): Promise<number | undefined> {
  const { scenario } = baseline;
  // A degradation is defined by its quota.
  if (scenario.onBase !== undefined) return undefined;
  for (let round = 0; round < ROUNDS; round++) {
    for (const factor of FACTORS) {
      if (stopping()) return undefined;
      const quotaBytes = Math.ceil(scenario.quotaBytes * factor);
      const other = { ...baseline, scenario: { ...scenario, quotaBytes } };
      const { rate } = await repeater.execute(finding, other, ({ of }) => of > 0);
      if (rate.failed > 0) return quotaBytes;
    }
  }
  return undefined;
}
