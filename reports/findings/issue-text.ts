import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { oneLine } from '../text/terminal.ts';
import { asSentence } from '../wording.ts';
import { describeRate, extraStepOf, serverNeedsOf, whereToLook } from './finding-words.ts';
import { repeatCommand, statementsOf } from './repro-script.ts';

/** `issue.md`: a finding in the four parts of TiDB's template for bug reports. */
export function issueText(finding: ContractFinding, origin: FindingOrigin): string {
  const { signature, expected, observed, scenario, sql, plan, stack } = finding;
  const extraStep = extraStepOf(finding);
  const parts = [
    `## ${oneLine(signature).replaceAll(/[<[`*@]/g, '\\$&')}`,
    '### 1. Minimal reproduce step (Required)',
    ...serverNeedsOf(finding),
    scenario && 'Run this on an empty database, with `mysql --comments --force`:',
    scenario
      ? fenced(statementsOf(finding, scenario).join('\n'), 'sql')
      : sql && fenced(sql, 'sql'),
    extraStep && `${extraStep} This Wavetank command repeats it:`,
    extraStep && fenced(repeatCommand(finding, origin), 'sh'),
    whereToLook(finding),
    '### 2. What did you expect to see? (Required)',
    `${asSentence(expected)}.`,
    '### 3. What did you see instead (Required)',
    fenced(observed),
    `${asSentence(describeRate(finding))}.`,
    plan && `Plan:\n\n${fenced(plan)}`,
    stack && `Stack:\n\n${fenced(stack)}`,
    '### 4. What is your TiDB version? (Required)',
    fenced(origin.build || origin.version),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

/** The fence is longer than any run of backticks in the text. */
function fenced(text: string, language = 'text'): string {
  const longest = (text.match(/`{3,}/g) ?? []).reduce(
    (most, { length }) => Math.max(most, length),
    2,
  );
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${text}\n${fence}`;
}
