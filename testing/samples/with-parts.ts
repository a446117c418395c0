import type { ContractFinding } from '../../checker/contract/finding.ts';
import { partsOf } from '../../runner/store/upgrade/finding.ts';

/** Completes a finding of a test, which states its signature as text. */
export function withParts(finding: Omit<ContractFinding, 'parts'>): ContractFinding {
  return { parts: partsOf(finding.signature), ...finding };
}
