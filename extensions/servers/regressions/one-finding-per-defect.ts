import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { worstFirst } from '../../../checker/contract/finding.ts';
import { seenSignatures } from '../../../checker/contract/known-defects.ts';
import type { Label } from '../../../rules/label.ts';
import { isKnown } from './label-order.ts';
import type { Labels } from './labelled-result.ts';
import { groupByDefect, type NeedsOf } from './same-defect.ts';

type Labelled = Pick<Labels, 'findings' | 'labels'>;

/** Fewer statements may all run a line by chance, or for the sake of another operator. */
const LEAST_STATEMENTS = 3;

/** The worst regression of each defect stands for its others, and names the changed line that it needs. */
export function withOneFindingPerDefect(given: Labelled, needsOf: NeedsOf): Labelled {
  const findings = new Map(given.findings.map((finding) => [finding.name, finding]));
  const labels = new Map(given.labels);
  const extend = ({ name }: ContractFinding, clause: string, added?: Partial<Label>): void => {
    const label = labels.get(name) as Label;
    labels.set(name, { ...label, reason: `${label.reason}; ${clause}`, ...added });
  };
  const regressions = given.findings.filter(({ name }) => labels.get(name)?.name === 'regression');
  for (const group of groupByDefect(regressions, needsOf)) {
    const { rarestLine, isRare, statements } = needsOf(group[0]);
    // A change often makes an old defect of TiDB more likely too, which must not hide what is new.
    const [worst, ...others] = group.sort(
      (a, b) => Number(isKnown(a)) - Number(isKnown(b)) || worstFirst(a, b),
    );
    if (isRare && rarestLine && statements >= LEAST_STATEMENTS)
      extend(worst, `it runs ${rarestLine}`, { changedLine: rarestLine });
    if (others.length === 0) continue;
    for (const other of others) extend(other, `part of ${worst.signature}`, { partOf: worst.name });
    findings.set(worst.name, {
      ...worst,
      count: group.reduce((sum, { count }) => sum + count, 0),
      alsoSeenAs: group.flatMap(seenSignatures).slice(1),
    });
  }
  return { findings: [...findings.values()], labels };
}
