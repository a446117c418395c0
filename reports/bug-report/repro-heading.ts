import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { oneLine } from '../terminal/terminal.ts';
import { describeIssue, describeRate, valuesWarningOf } from './finding-words.ts';
import { signatureWithTrigger } from './trigger.ts';

/** The comments above a script or a program, each on one line. */
export function headingOf(
  finding: ContractFinding,
  origin: FindingOrigin,
  howToRun: readonly (string | undefined)[],
  whereToLook?: string,
): string[] {
  const lines = [
    signatureWithTrigger(finding),
    `${origin.version}: ${describeRate(finding)}`,
    describeIssue(finding.knownDefect),
    valuesWarningOf([finding], origin),
    ...howToRun,
    `Expected: ${finding.expected}`,
    `Observed: ${finding.observed}`,
    whereToLook,
  ];
  return lines.filter((line) => typeof line === 'string').map(oneLine);
}
