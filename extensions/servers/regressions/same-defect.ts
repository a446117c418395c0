/**
 * One defect shows in many statements, and beside other operators. Two findings for one defect are
 * a nuisance, but one finding for two defects hides a bug. So findings are merged only if they have
 * the same symptom, and need the same rare changed line or the same operator.
 */
import { isDegradation } from '../../../checker/contract/degradation.ts';
import { type ContractFinding, worstFirst } from '../../../checker/contract/finding.ts';

/** What every execution that has shown a finding has run. */
export interface Needs {
  /** Of the change; none if they are not known. */
  readonly lines: readonly string[];
  /** The one of them that the fewest other executions have run. */
  readonly rarestLine: string | undefined;
  /** Whether most executions did not run that line. */
  readonly isRare: boolean;
  readonly operators: readonly string[];
  /** The number of different statements among those executions. */
  readonly statements: number;
}

export type NeedsOf = (finding: ContractFinding) => Needs;

/** Whether the defect of `first` is that of `other` too. */
export function explains(
  first: ContractFinding,
  other: ContractFinding,
  needsOf: NeedsOf,
): boolean {
  if (symptomOf(first) !== symptomOf(other)) return false;
  const [own, its] = [needsOf(first), needsOf(other)];
  const hasLine = ({ lines }: Needs, { rarestLine = '' }: Needs) => lines.includes(rarestLine);
  // A line that most statements run is no evidence by itself, because every defect has it.
  if (own.isRare || its.isRare) return own.isRare && hasLine(its, own) && hasLine(own, its);
  const [measured, itsMeasured] = [first, other].map(
    (one) => one.scenario?.onBase?.figure?.operator,
  );
  if (measured && itsMeasured && measured !== itsMeasured) return false;
  const [operator = '', ...more] = own.operators;
  return more.length === 0 && its.operators.includes(operator);
}

/** A degradation has several kinds, of which its quota decides. */
function symptomOf(finding: ContractFinding): string {
  if (isDegradation(finding) && finding.scenario?.onBase?.errorCode === undefined)
    return finding.scenario?.onBase?.escapes ? 'tracks less' : 'ends worse';
  return `${finding.rule} ${finding.kind} ${finding.parts.symptom}`;
}

/** Each group begins with the finding that explains the others: the one that needs the least. */
export function groupByDefect(
  findings: readonly ContractFinding[],
  needsOf: NeedsOf,
): [ContractFinding, ...ContractFinding[]][] {
  const needs = new Map(findings.map((finding) => [finding, needsOf(finding)]));
  const known: NeedsOf = (finding) => needs.get(finding) as Needs;
  const sizeOf = ({ lines, operators }: Needs): number => lines.length + operators.length;
  const ordered = findings.toSorted(
    (a, b) => sizeOf(known(a)) - sizeOf(known(b)) || worstFirst(a, b),
  );
  const groups: [ContractFinding, ...ContractFinding[]][] = [];
  for (const finding of ordered) {
    const group = groups.find(([first]) => explains(first, finding, known));
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  return groups;
}
