/**
 * Lost or corrupt data is never offered for `expected-findings`, and neither is a violation that
 * keeps a run from finishing, or a wrong result that a change has caused. A user can still list them.
 */
import { harmOf } from '../../checker/rows/catalogue.ts';
import { canExplain } from '../../reports/failures/attribute.ts';
import { groupFailures } from '../../reports/failures/group.ts';
import type { FailureAdvice } from '../../reports/model/run-summary.ts';
import { mayCutRunShort } from '../../rules/catalogue/index.ts';
import { harmsData } from '../../rules/harm.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { entryOf, identityInEntry, isListed } from '../signatures/entry.ts';

/** Whether an entry could accept damage to data, whatever its violations have done so far. */
function acceptsDataHarm(entry: string): boolean {
  return harmsData(harmOf(identityInEntry(entry)));
}

/** The cause of such damage is not offered either. */
export function acceptableOf(
  unexpected: readonly string[] = [],
  violations: readonly Violation[],
): Pick<FailureAdvice, 'acceptable'> {
  const damage = violations.filter(({ harm, isExpected }) => harmsData(harm) && !isExpected);
  const mayHaveCaused = ([cause, ...others]: ViolationGroup): boolean =>
    damage.some((one) => [cause, ...others].includes(one) || canExplain(cause, one));
  const withheld = [
    ...groupFailures([violations]).filter(mayHaveCaused).flat(),
    ...violations.filter(({ harm, label }) => harm === 'wrong answer' && label?.fails),
  ].map(entryOf);
  const acceptable = unexpected.filter(
    (entry) =>
      !acceptsDataHarm(entry) &&
      !mayCutRunShort(identityInEntry(entry).rule) &&
      !withheld.some((one) => isListed(one, [entry])),
  );
  return acceptable.length === 0 ? {} : { acceptable };
}
