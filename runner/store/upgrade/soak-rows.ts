/** What the rows and the first line of a soak need, for a summary before 0.9.0. */
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import { type RowViolations, violationsByRow } from '../../../reports/summary/result-rows.ts';
import { hasMetKnownPanic } from '../../../reports/wording/panics.ts';
import type { Violation } from '../../../rules/violation.ts';

interface StoredSummary {
  readonly failures: readonly { readonly violations: readonly Violation[] }[];
  readonly expectedViolations?: readonly Violation[];
  readonly counters?: ResultCounters;
  readonly rowViolations?: RowViolations;
}

/**
 * Such a summary names the case of a seed only in the path of its saved run. A violation without
 * that path counts for every row that it could concern.
 */
export function withRowViolations<Summary extends StoredSummary>(stored: Summary): Summary {
  if (stored.rowViolations !== undefined) return stored;
  const { counters = {}, failures, expectedViolations = [] } = stored;
  const { money: _, ...ofOtherCases } = counters;
  const violations = [...failures.flatMap((one) => one.violations), ...expectedViolations];
  const runs = violations.map((one) => {
    const [, , name = 'ledger'] = one.runDir?.split(/[/\\]/) ?? [];
    return { violations: [one], counters: name === 'ledger' ? counters : ofOtherCases };
  });
  const metKnownPanic = hasMetKnownPanic({ verdict: 'valid', counters, violations });
  return {
    ...stored,
    rowViolations: violationsByRow(runs),
    ...(metKnownPanic && { metKnownPanic }),
  };
}
