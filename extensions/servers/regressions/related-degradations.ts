/**
 * One defect of an operator degrades many statements, in several ways and beside other operators.
 * All these candidates become scripts of one finding, of which the first that is confirmed stays.
 */
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { operatorsIn } from '../../../checker/contract/operators.ts';

type Scripts = readonly ContractFinding[];

/** @param findings each as a list of the same finding with different scripts, its own first */
export function withOneDegradationPerOperator(findings: readonly Scripts[]): Scripts[] {
  const isCandidate = ([first]: Scripts): boolean => first !== undefined && isDegradation(first);
  const candidates = findings
    .filter(isCandidate)
    .sort((a, b) => new Set(possibleCauses(a)).size - new Set(possibleCauses(b)).size);
  const merged: ContractFinding[][] = [];
  for (const scripts of candidates) {
    const narrower = merged.find((other) => explains(other, scripts));
    if (narrower === undefined) merged.push([...scripts]);
    else narrower.push(...scripts);
  }
  return [...findings.filter((scripts) => !isCandidate(scripts)), ...merged];
}

function suspectsOf([first]: Scripts): readonly string[] {
  return first?.scenario?.onBase?.operators ?? [];
}

/** Unless EXPLAIN ANALYZE has shown the operator, the suspects are only those that can spill. */
function possibleCauses(scripts: Scripts): readonly string[] {
  const { scenario, plan = '' } = scripts[0] ?? {};
  return [...suspectsOf(scripts), ...(scenario?.onBase?.holdsMore ? [] : operatorsIn(plan))];
}

function explains(narrower: Scripts, wider: Scripts): boolean {
  const escapes = ([first]: Scripts): boolean => first?.scenario?.onBase?.escapes === true;
  const suspects = suspectsOf(narrower);
  const isAmongWider = suspects.every((operator) => possibleCauses(wider).includes(operator));
  return suspects.length > 0 && isAmongWider && escapes(narrower) === escapes(wider);
}
