/** Reads the saved report of a run of any release, in the form that today's viewer expects. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { compose } from '../../checker/checker.ts';
import type { NextCommand, RunReport } from '../../reports/model/run-report.ts';
import type { Headline } from '../../reports/model/run-summary.ts';
import { textOf } from '../../rules/catalogue/index.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { FILE_LIMITS, readExactly } from '../settings/read-text.ts';
import { quoted, replayCommand } from '../settings/replay-command.ts';
import { targetOf } from '../settings/target.ts';
import { FILES, RunFolder } from '../store/run-folder.ts';
import { finalReport, readRunStatus } from '../store/run-status.ts';
import { TRACE_VERSION } from '../store/version.ts';
import { markPanics } from './mark-panics.ts';

/** Fields that release 0.1.0 did not write. */
type Later = 'rules' | 'commands';
type SavedReport = Omit<RunReport, Later> & Partial<Pick<RunReport, Later>>;

/** Lists that the report of every release has. */
const LISTS = ['checks', 'faults', 'plan', 'nodes', 'phases', 'keyOperations'] as const;

/** Parses the `report.json` of a run or of a reproduction. Throws a `UsageError`. */
export function readReportFile(folder: string): unknown {
  const path = join(folder, FILES.report);
  const text = readExactly('the saved report', path, FILE_LIMITS.report);
  try {
    return JSON.parse(text);
  } catch {
    throw new UsageError(`${path}: not valid JSON; was it copied completely?`);
  }
}

/** Whether this release's simulator produces the same events as the one that made the run. */
export function isRepeatable({ versions }: Pick<RunReport, 'versions'>): boolean {
  return versions.trace === TRACE_VERSION;
}

/**
 * The report of a saved run. Its paths name the folder where it is now, which differs if it was
 * downloaded from CI. Throws a `UsageError`.
 */
export function readStoredReport(folder: string): RunReport {
  const { options, ...saved } = checked(readReportFile(folder), join(folder, FILES.report));
  const headline = saved.headline ?? headlineOf(saved);
  const todays = saved.checks.map(({ name }) => [name, textOf(name)]);
  const report = markPanics({
    ...saved,
    ...(headline && { headline }),
    ...(options && isRepeatable(saved) && { options }),
    summary: { ...saved.summary, runDir: folder, report: join(folder, FILES.html) },
    rules: { ...Object.fromEntries(todays), ...saved.rules },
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

function checked(value: unknown, path: string): SavedReport {
  const report = (value ?? {}) as Partial<SavedReport>;
  const schema: unknown = report.summary?.schema;
  if (schema !== 'wavetank.run/1') {
    const found = typeof schema === 'string' ? `schema ${schema}` : 'not the report of a run';
    throw new UsageError(`${path}: ${found}, expected wavetank.run/1`);
  }
  const missing = LISTS.find((name) => !Array.isArray(report[name]));
  if (missing !== undefined) throw new UsageError(`${path}: damaged, "${missing}" is not a list`);
  return report as SavedReport;
}

/** Release 0.1.0 had only the cause of the deciding check. */
function headlineOf({ checks }: SavedReport): Headline | undefined {
  const { verdict, check, cause } = compose(checks);
  if (verdict === 'valid') return undefined;
  return { sentence: cause, violated: check, rule: textOf(check) };
}

function commandsIn(folder: string, saved: SavedReport): NextCommand[] {
  const { runDir } = saved.summary;
  const { commands = [{ purpose: 'Run it again', command: saved.replayCommand }] } = saved;
  return commands.map(({ purpose, command }) => {
    if (command === saved.replayCommand) return { purpose, command: fromHere(folder, command) };
    const suffix = ['@failure', ''].find((end) => command.endsWith(` ${quoted(runDir + end)}`));
    if (suffix === undefined) return { purpose, command };
    const start = command.slice(0, -quoted(runDir + suffix).length);
    return { purpose, command: start + quoted(folder + suffix) };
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
