/** Which scripts are repeated for the findings of a run, and which of them come first. */
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import { groupByDefect } from './same-defect.ts';
import type { SearchSamples } from './samples.ts';

/**
 * Each finding with its scripts. The candidates for one degradation are scripts of one finding, of
 * which the first that is confirmed stays.
 */
export function scriptsOf(
  findings: readonly ContractFinding[],
  samples: SearchSamples,
): ContractFinding[][] {
  const groups = [
    ...findings.filter((one) => !isDegradation(one)).map((one) => [one]),
    ...groupByDefect(findings.filter(isDegradation), (one) => samples.needsOf(one)),
  ];
  return groups.map((own) => [...own, ...own.flatMap((one) => samples.furtherScripts(one))]);
}

/**
 * If the time does not suffice, what is most likely a regression must have its label.
 *
 * @param isOwn whether it is the first script of its finding
 */
export function rankOf(script: ContractFinding, isOwn: boolean, samples: SearchSamples): number {
  const reach = samples.reachOf(script);
  const isKnown = withKnownDefect(script).knownDefect !== undefined;
  if (!isKnown && reach !== 'none') return isOwn ? 0 : 1;
  if (!isKnown && isOwn) return 2;
  return isKnown && (isOwn || reach === 'rare') ? 3 : 4;
}
