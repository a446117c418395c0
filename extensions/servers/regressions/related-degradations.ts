/**
 * One defect of an operator degrades many statements, in several ways and beside other operators.
 * All these candidates become scripts of one finding, of which the first that is confirmed stays.
 */
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';

type Scripts = readonly ContractFinding[];

/** @param findings each as a list of the same finding with different scripts, its own first */
export function withOneDegradationPerOperator(findings: readonly Scripts[]): Scripts[] {
  const isCandidate = ([first]: Scripts): boolean => first !== undefined && isDegradation(first);
  const candidates = findings
    .filter(isCandidate)
    .sort((a, b) => suspectsOf(a).length - suspectsOf(b).length);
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

function explains(narrower: Scripts, wider: Scripts): boolean {
  const escapes = ([first]: Scripts): boolean => first?.scenario?.onBase?.escapes === true;
  const suspects = suspectsOf(narrower);
  const isAmongWider = suspects.every((operator) => suspectsOf(wider).includes(operator));
  return suspects.length > 0 && isAmongWider && escapes(narrower) === escapes(wider);
}
