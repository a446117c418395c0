/** How a run can be repeated from its folder: by a command, by a replay, or in its page. */

import { formatCommand } from '../../base/format-command.ts';
import { capabilitiesOf, kindNamed } from '../../cases/index.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import { hasCommand } from '../../extensions.ts';
import type { NextCommand, RunReport } from '../../reports/model/run-report.ts';
import { isOpenEnded } from '../settings/run-length.ts';
import { targetOf } from '../settings/target.ts';
import { onIssueVersion, withFixedVersion } from './compose-ledger.ts';
import type { ReportInput } from './report-input.ts';

/** Commands for investigating the run from its folder. */
export function folderCommands(input: ReportInput, hasFailure: boolean): NextCommand[] {
  return targetOf(input.options).isSimulated
    ? traceCommands(input, hasFailure)
    : findingCommands(input);
}

function traceCommands(
  { options, paths, result }: ReportInput,
  hasFailure: boolean,
): NextCommand[] {
  const { folder } = paths;
  const prompt = step(
    'Open a SQL prompt at the failure',
    formatCommand('serve', [], { at: `${folder}@failure` }),
  );
  const closer = [
    ...(hasCommand('serve') ? [prompt] : []),
    step('Find a smaller run that fails', formatCommand('shrink', [folder])),
  ];
  const next = hasFailure
    ? [...withFixedVersion(options, folder), ...closer]
    : onIssueVersion(options, result, paths.plan);
  return [step('Run it again', formatCommand('replay', [folder])), ...next];
}

/** Without a trace, only the findings can be replayed. */
function findingCommands({ options, paths, result }: ReportInput): NextCommand[] {
  const { findings = [] } = result.contract ?? {};
  // The script of an expected finding is saved without the values of a user's scripts.
  const whole = options.scriptFiles ? findings.filter(({ isExpected }) => !isExpected) : findings;
  if (!whole.some(isRepeatable)) return [];
  const { folder } = paths;
  return [
    step('Repeat the findings', formatCommand('replay', [folder])),
    step('Find smaller scripts', formatCommand('shrink', [folder])),
  ];
}

function step(purpose: string, command: string): NextCommand {
  return { purpose, command };
}

/** What a second run of a simulation can add to the report. */
export function replayPartsOf(
  { options, result: { plan } }: ReportInput,
  headline: RunReport['headline'],
  hasFailure: boolean,
): Pick<RunReport, 'awaitsReplay' | 'options'> {
  // A trace would show the rows of a user's scripts, and the page would need their text.
  if (options.scriptFiles) return {};
  // An application records its statements as it runs, and a mismatch of generated SQL has a script.
  const isOwnCheck = headline?.violated.startsWith(`${options.case}.`);
  const isExplained =
    options.application !== undefined ||
    (isOwnCheck && capabilitiesOf(options.case).explainsMismatches);
  // The page can repeat the run, but it bundles only the built-in cases.
  const canRunInPage = kindNamed(options.case) !== undefined;
  return {
    ...(hasFailure && headline?.evidence && !isExplained && { awaitsReplay: true }),
    // It omits faults by their position in the plan, which an open-ended run lacks at first.
    ...(canRunInPage && { options: isOpenEnded(options) ? { ...options, plan } : options }),
  };
}
