import type { RunReport } from '../../../reports/model/run-report.ts';
import { type Evidence, shareTransaction } from '../../../rules/evidence.ts';
import { harmsData } from '../../../rules/harm.ts';
import type { ObservedViolation } from '../../../rules/violation.ts';

type Run = Pick<RunReport, 'summary' | 'keyOperations'>;

/**
 * Whether a faulty step may be called the cause of a symptom. Any defect can precede damage to
 * data, so in such a run the step must have touched a transaction or a key of the symptom.
 */
export function isLinked(
  symptom: Evidence,
  step: Evidence | undefined,
  { summary: { violations = [] }, keyOperations }: Run,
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

/**
 * Whether a faulty step may appear in the evidence of a symptom, as its cause or as a suspect.
 * Without a link, a violation that the run has reported is a failure of its own, unless it has
 * recurred in an operation of the symptom. Any other suspect is a step that only the replay has
 * seen, when it checked the responses outside the sample.
 */
export function mayExplain(symptom: Evidence, step: ObservedViolation, run: Run): boolean {
  const isReported = run.summary.violations?.some(({ rule }) => rule === step.rule) === true;
  const hasRecurred = symptom.transactions?.some(({ op = -1 }) => step.ops?.includes(op)) === true;
  return !isReported || hasRecurred || isLinked(symptom, step.evidence, run);
}
