import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { oneLine } from '../terminal/terminal.ts';
import { describeLabel } from '../wording/base-answer.ts';
import { asSentence } from '../wording/wording.ts';
import { bisectCommands } from './bisect-commands.ts';
import {
  describeIssue,
  describeRate,
  describeSpill,
  extraStepOf,
  missingPartOf,
  serverNeedOf,
  valuesWarningOf,
  whereToLook,
} from './finding-words.ts';
import { clientCommand, PROGRAM_COMMAND, PROGRAM_FILE, repeatCommand } from './repro-commands.ts';
import { programCodeOf } from './repro-program.ts';
import { statementsOf } from './repro-script.ts';
import { titleOf, triggerOf } from './trigger.ts';

/** `issue.md`: a finding in the four parts of TiDB's template for bug reports. */
export function issueText(finding: ContractFinding, origin: FindingOrigin): string {
  const { expected, observed, plan, stack } = finding;
  const trigger = triggerOf(finding);
  const missing = missingPartOf(finding);
  const warning = valuesWarningOf([finding], origin);
  const parts = [
    `## ${oneLine(titleOf(finding)).replaceAll(/[<[`*@]/g, '\\$&')}`,
    warning && `<!-- ${warning} -->`,
    describeIssue(finding.knownDefect),
    finding.regression && `${asSentence(finding.regression)}.`,
    '### 1. Minimal reproduce step (Required)',
    trigger && `The trigger is: ${trigger}.`,
    serverNeedOf(finding),
    ...stepParts(finding),
    missing && `${missing} This Wavetank command repeats it:`,
    missing && fenced(repeatCommand(finding, origin), 'sh'),
    whereToLook(finding),
    '### 2. What did you expect to see? (Required)',
    `${asSentence(expected)}.`,
    '### 3. What did you see instead (Required)',
    fenced(observed),
    describeSpill(finding),
    `${asSentence(describeRate(finding))}.`,
    plan && `Plan:\n\n${fenced(plan)}`,
    stack && `Stack:\n\n${fenced(stack)}`,
    '### 4. What is your TiDB version? (Required)',
    fenced(origin.build || origin.version),
    ...historyParts(finding, origin),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

function historyParts(finding: ContractFinding, origin: FindingOrigin): string[] {
  const { label } = finding;
  const { version, commit } = origin.builds?.base ?? {};
  const base = [version, commit].filter(Boolean).join(', ') || 'another build';
  const commands = bisectCommands(finding, origin);
  const intro = "To find the commit, run this in TiDB's repository, with the path to this folder:";
  return [
    ...(label ? [`Compared with ${base}:`, fenced(describeLabel(label))] : []),
    ...(commands.length > 0 ? [intro, fenced(commands.join('\n'), 'sh')] : []),
  ];
}

function stepParts(finding: ContractFinding): string[] {
  const { scenario, sql } = finding;
  if (scenario === undefined) return sql === '' ? [] : [fenced(sql, 'sql')];
  const program = programCodeOf(finding);
  if (program === undefined) {
    const run = `Run this on an empty database, with \`${clientCommand(finding)}\`:`;
    return [run, fenced(statementsOf(finding).join('\n'), 'sql')];
  }
  const run = `Save this as ${PROGRAM_FILE}, and run it on an empty database with Connector/J: \`${PROGRAM_COMMAND}\``;
  return [`${extraStepOf(finding)} ${run}`, fenced(program, 'java')];
}

/** The fence is longer than any run of backticks in the text. */
export function fenced(text: string, language = 'text'): string {
  const longest = (text.match(/`{3,}/g) ?? []).reduce(
    (most, { length }) => Math.max(most, length),
    2,
  );
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${text}\n${fence}`;
}
