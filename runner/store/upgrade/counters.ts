/** Up to 0.7.0, a result had no counters but those of its `coverage`. */

import type { RowCounters } from '../../../checker/figures/row-counters.ts';
import { countDowntime } from '../../../checker/recovery/merged-downtime.ts';
import type { Coverage } from '../../../reports/model/coverage.ts';

/** The code under which unexplained errors count if only their number was stored. */
const UNRECORDED = 'unrecorded code';

/** The inverse of `coverageOf`. */
export function countersIn(coverage: Coverage): RowCounters {
  const { transfers, operations, verifications, unknownCommits, breaches } = coverage;
  const { verificationBreaches: verification, downtime, recovery } = coverage;
  const { excusedErrors: excused, unexplainedErrors = 0 } = coverage;
  const money = {
    transfers,
    verifications,
    otherOperations: operations,
    ...(unknownCommits !== undefined && { unknownCommits }),
  };
  const isLedger = transfers + verifications > 0 || verification !== undefined;
  const unexplained = unexplainedErrors === 0 ? {} : { [UNRECORDED]: unexplainedErrors };
  return {
    ...(isLedger ? { money } : { workload: { operations } }),
    memory: {
      breaches,
      ...(verification && { verification, ledgers: 1, outgrown: Number(verification.total > 0) }),
    },
    faults: { effective: coverage.faults, ...(downtime && { downtime: countDowntime(downtime) }) },
    ...(excused !== undefined && { errors: { excused, unexplained } }),
    ...(recovery && { recovery }),
  };
}

/** A seed did not say which checks had decided. If it failed, those of these rows may not have. */
export function withRowCounts(counters: RowCounters, runs: number, undecided: number) {
  const isChecked = (name: string): boolean => name === 'money' || name === 'memory';
  const rows = Object.keys(counters).map(
    (name) => [name, { runs, undecided: isChecked(name) ? undecided : 0 }] as const,
  );
  return { ...counters, rows: Object.fromEntries(rows) };
}
