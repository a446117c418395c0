import { groupBy } from '../../base/group-by.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { type ComparisonFacts, comparisonOf } from '../../reports/wording/base-answer.ts';
import type { Label } from '../../rules/label.ts';
import type { Violation } from '../../rules/violation.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { entryOf } from '../signatures/entry.ts';

/** The answer of a run with `--base`, and its violations with their labels. */
export function composeBase(
  { base, contract }: PhasesResult,
  given: readonly Violation[],
): Pick<RunSummary, 'base' | 'violations'> {
  if (base === undefined) return {};
  const violations = given.map((violation) => {
    const label = base.labels.get(entryOf(violation));
    if (label === undefined) return violation;
    const finding = contract?.findings.find(({ name }) => name === violation.variant);
    return { ...violation, label, ...(finding && { findingSignature: finding.signature }) };
  });
  return { base: answerFor(base, violations), ...(violations.length > 0 && { violations }) };
}

/** Counts each finding once. If seeds disagree about one, its worst label counts. */
export function answerFor(
  facts: ComparisonFacts,
  violations: readonly Violation[],
): NonNullable<RunSummary['base']> {
  const compared = violations.filter(({ harm, isExpected, label }) =>
    label ? label.partOf === undefined : harm && !isExpected,
  );
  const labels = [...groupBy(compared, entryOf).values()].map(
    (same) => same.toSorted((a, b) => severityOf(b.label) - severityOf(a.label))[0]?.label,
  );
  const isUndecided = violations.some(({ harm }) => harm === undefined);
  return comparisonOf(facts, labels, isUndecided);
}

function severityOf(label: Label | undefined): number {
  if (label?.name === 'regression') return 3;
  return label === undefined || label.fails ? 2 : Number(label.name === 'inherited');
}
