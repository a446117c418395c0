import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { extraStepOf, missingPartOf } from './finding-words.ts';
import { clientCommand, PROGRAM_FILE, repeatCommand } from './repro-commands.ts';
import { headingOf } from './repro-heading.ts';
import { closed, stepsOf } from './repro-steps.ts';

/** `repro.sql`: the statements of a finding, with what they need and show as comments. */
export function reproScript(finding: ContractFinding, origin: FindingOrigin): string {
  const comments = headingOf(finding, origin, howToRepeat(finding, origin));
  return `${[...comments.map((text) => `-- ${text}`), ...statementsOf(finding)].join('\n')}\n`;
}

function howToRepeat(finding: ContractFinding, origin: FindingOrigin): (string | undefined)[] {
  const missing = missingPartOf(finding);
  const extraStep = extraStepOf(finding);
  const repeat = `This repeats it: ${repeatCommand(finding, origin)}`;
  if (origin.isSimulated) {
    const caveat =
      "It was found on the simulated cluster, and may need that run's settings and tables.";
    return [caveat, missing, extraStep, repeat];
  }
  if (missing !== undefined) return [missing, extraStep, repeat];
  if (extraStep !== undefined) return [`${extraStep} Run ${PROGRAM_FILE} instead.`];
  return [`Run it on an empty database: ${clientCommand(finding)}`];
}

/** Each statement with its semicolon. */
export function statementsOf(finding: ContractFinding): string[] {
  const { scenario } = finding;
  if (scenario === undefined) return [];
  return stepsOf({ ...finding, scenario }).map(({ sql }) => `${closed(sql)};`);
}
