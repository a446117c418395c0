import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { oneLine } from '../text/terminal.ts';
import { describeIssue, describeRate, serverNeedOf, whereToLook } from './finding-words.ts';
import { titleOf } from './trigger.ts';

/** The comments above a script or a program, each on one line. */
export function headingOf(
  finding: ContractFinding,
  origin: FindingOrigin,
  howToRun: readonly (string | undefined)[],
): string[] {
  const isReal = origin.isSimulated !== true;
  const lines = [
    titleOf(finding),
    `${origin.version}: ${describeRate(finding)}`,
    describeIssue(finding.knownDefect),
    isReal && serverNeedOf(finding),
    ...howToRun,
    `Expected: ${finding.expected}`,
    `Observed: ${finding.observed}`,
    isReal && whereToLook(finding),
  ];
  return lines.filter((line) => typeof line === 'string').map(oneLine);
}
