import type { RunReport } from '../../../reports/model/run-report.ts';
import { type Evidence, shareTransaction } from '../../../rules/evidence.ts';
import { harmsData } from '../../../rules/harm.ts';

/**
 * Whether a faulty step may be called the cause of a symptom. Any defect can precede damage to
 * data, so in such a run the step must have touched a transaction or a key of the symptom.
 */
export function isLinked(
  symptom: Evidence,
  step: Evidence | undefined,
  { summary: { violations = [] }, keyOperations }: Pick<RunReport, 'summary' | 'keyOperations'>,
): boolean {
  if (!violations.some(({ harm, isExpected }) => harmsData(harm) && !isExpected)) return true;
  if (symptom.keys?.some((key) => step?.keys?.includes(key))) return true;
  // A check of the history knows a transaction by its operation, and a node by its start_ts.
  const transactions = (symptom.transactions ?? []).map((one) => {
    const startTs = keyOperations.find(({ op }) => op.index === one.op)?.op.startTs;
    return startTs === undefined ? one : { startTs, ...one };
  });
  return shareTransaction({ ...symptom, transactions }, step);
}
