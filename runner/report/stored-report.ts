/** Reads the saved report of a run for the viewer. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { quoted, SHELL_WORD, unquoted } from '../../base/format-command.ts';
import type { NextCommand, RunReport } from '../../reports/model/run-report.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { replayCommand } from '../settings/replay-command.ts';
import { targetOf } from '../settings/target.ts';
import { readRunReport } from '../store/read/report.ts';
import { FILES, RunFolder } from '../store/run-folder.ts';
import { finalReport, readRunStatus } from '../store/run-status.ts';
import { TRACE_VERSION } from '../store/version.ts';
import { markPanics } from './mark-panics.ts';

/** Whether this release's simulator produces the same events as the one that made the run. */
export function isRepeatable({ versions }: Pick<RunReport, 'versions'>): boolean {
  return versions.trace === TRACE_VERSION;
}

/**
 * The report of a saved run. Its paths name the folder where it is now, which differs if it was
 * downloaded from CI. Throws a `UsageError`.
 */
export function readStoredReport(folder: string): RunReport {
  const { options, ...saved } = readRunReport(join(folder, FILES.report));
  const report = markPanics({
    ...saved,
    ...(options && isRepeatable(saved) && { options }),
    summary: { ...saved.summary, runDir: folder, report: join(folder, FILES.html) },
    commands: commandsIn(folder, saved),
    ...(saved.contract && {
      contract: {
        ...saved.contract,
        origin: { ...saved.contract.origin, quotedFolder: quoted(folder) },
      },
    }),
  });
  const isOpen = report.running !== undefined && existsSync(join(folder, FILES.run));
  return isOpen ? finalReport(report, readRunStatus(new RunFolder(folder))) : report;
}

function commandsIn(folder: string, saved: RunReport): NextCommand[] {
  const { runDir } = saved.summary;
  return saved.commands.map(({ purpose, command }) => {
    if (command === saved.replayCommand) return { purpose, command: fromHere(folder, command) };
    const last = command.match(SHELL_WORD)?.at(-1) ?? '';
    const suffix = ['@failure', ''].find((end) => unquoted(last) === runDir + end);
    if (suffix === undefined) return { purpose, command };
    return { purpose, command: command.slice(0, -last.length) + quoted(folder + suffix) };
  });
}

/** The command that starts the run again, with the paths that its case and its plan have now. */
function fromHere(path: string, command: string): string {
  const folder = new RunFolder(path);
  if (!existsSync(folder.file(FILES.run))) return command;
  const { options, state } = readRunStatus(folder);
  const namesFiles = isCodeFile(options.case) || options.plan !== undefined;
  const isMovable = namesFiles && targetOf(options).isSimulated && state !== 'running';
  return isMovable ? replayCommand(options, folder.file(FILES.plan)) : command;
}
