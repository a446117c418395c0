/** The texts of a finding on each target. Only that of a real server has a bug report. */
import { formatCommand } from '../../base/format-command.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { extraStepOf, missingPartOf, serverNeedOf, whereToLook } from './finding-words.ts';
import { issueText } from './issue-text.ts';
import { clientCommand, PROGRAM_FILE, repeatCommand } from './repro-commands.ts';
import { headingOf } from './repro-heading.ts';
import { reproProgram } from './repro-program.ts';
import { reproScript } from './repro-script.ts';

interface FindingTexts {
  /** The Wavetank command that repeats the finding. */
  readonly repeat: string;
  readonly script: string;
  readonly issue?: string;
  readonly program?: string | undefined;
}

export function textsOf(finding: ContractFinding, origin: FindingOrigin): FindingTexts {
  return origin.isSimulated ? ofSimulation(finding, origin) : ofServer(finding, origin);
}

function ofSimulation(finding: ContractFinding, origin: FindingOrigin): FindingTexts {
  const repeat = origin.isSweep
    ? origin.command
    : formatCommand('replay', [{ placeholder: origin.quotedFolder }]);
  const caveat =
    "It was found on the simulated cluster, and may need that run's settings and tables.";
  const heading = headingOf(finding, origin, [caveat, ...furtherSteps(finding, repeat)]);
  return { repeat, script: reproScript(finding, heading) };
}

function ofServer(finding: ContractFinding, origin: FindingOrigin): FindingTexts {
  const repeat = repeatCommand(finding, origin);
  const extraStep = extraStepOf(finding);
  const run = extraStep
    ? `${extraStep} Run ${PROGRAM_FILE} instead.`
    : `Run it on an empty database: ${clientCommand(finding)}`;
  const steps = missingPartOf(finding) === undefined ? [run] : furtherSteps(finding, repeat);
  const notes = [serverNeedOf(finding), ...steps];
  return {
    repeat,
    script: reproScript(finding, headingOf(finding, origin, notes, whereToLook(finding))),
    issue: issueText(finding, origin),
    program: reproProgram(finding, origin),
  };
}

/** For a script that does not repeat its finding by itself. */
function furtherSteps(finding: ContractFinding, repeat: string): (string | undefined)[] {
  return [missingPartOf(finding), extraStepOf(finding), `This repeats it: ${repeat}`];
}
