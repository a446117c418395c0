import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { extraStepOf, missingPartOf, serverNeedOf, whereToLook } from './finding-words.ts';
import { clientCommand, PROGRAM_FILE, repeatCommand } from './repro-commands.ts';
import { headingOf } from './repro-heading.ts';
import { closed, stepsOf } from './repro-steps.ts';

/** `repro.sql`: the statements of a finding, with what they need and show as comments. */
export function reproScript(finding: ContractFinding, origin: FindingOrigin): string {
  const comments = commentsOf(finding, origin);
  return `${[...comments.map((text) => `-- ${text}`), ...statementsOf(finding)].join('\n')}\n`;
}

function commentsOf(finding: ContractFinding, origin: FindingOrigin): string[] {
  const missing = missingPartOf(finding);
  const extraStep = extraStepOf(finding);
  const repeat = `This repeats it: ${repeatCommand(finding, origin)}`;
  if (origin.isSimulated) {
    const caveat =
      "It was found on the simulated cluster, and may need that run's settings and tables.";
    return headingOf(finding, origin, [caveat, missing, extraStep, repeat]);
  }
  const run = extraStep
    ? `${extraStep} Run ${PROGRAM_FILE} instead.`
    : `Run it on an empty database: ${clientCommand(finding)}`;
  const steps = missing === undefined ? [run] : [missing, extraStep, repeat];
  return headingOf(finding, origin, [serverNeedOf(finding), ...steps], whereToLook(finding));
}

/** Each statement with its semicolon. */
export function statementsOf(finding: ContractFinding): string[] {
  const { scenario } = finding;
  if (scenario === undefined) return [];
  return stepsOf({ ...finding, scenario }).map(({ sql }) => `${closed(sql)};`);
}
