/** Which scripts are repeated for the findings of a run, and which of them come first. */
import { isDegradation } from '../../../checker/contract/degradation.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import { withoutUnusedTables } from '../findings/smaller-tables.ts';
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
  return groups.map((own) =>
    [...own, ...own.flatMap((one) => samples.furtherScripts(one))].map(withUsedTables),
  );
}

/** The tables are filled again after each restart, which takes longer than the repetitions. */
function withUsedTables(script: ContractFinding): ContractFinding {
  const { scenario } = script;
  return scenario ? { ...script, scenario: withoutUnusedTables(scenario) } : script;
}

/**
 * Ranks the scripts, so that the likeliest regressions have their labels if the time does not
 * suffice. Each unknown defect gets one finding repeated before any defect gets a second.
 *
 * @param findings the result of `scriptsOf`
 */
export function rankerOf(
  findings: readonly (readonly ContractFinding[])[],
  samples: Pick<SearchSamples, 'reachOf' | 'needsOf'>,
): (script: ContractFinding, isOwn: boolean) => number {
  const unknown = findings.flatMap(([own]) => (own && !isKnown(own) ? own : []));
  const leading = groupByDefect(unknown, (one) => samples.needsOf(one)).map(([first]) => first);
  return (script, isOwn) => {
    const reach = samples.reachOf(script);
    if (isKnown(script)) return isOwn || reach === 'rare' ? 3 : 4;
    if (reach !== 'none') return leading.includes(script) ? 0 : 1;
    return isOwn ? 2 : 4;
  };
}

export function isKnown(finding: ContractFinding): boolean {
  return withKnownDefect(finding).knownDefect !== undefined;
}
