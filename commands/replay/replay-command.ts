import { UsageError } from '../../base/usage-error.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import { loadExtension } from '../../extensions.ts';
import type { Bisection } from '../../reports/bug-report/bisect-commands.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { fitted, joined } from '../../reports/terminal/terminal.ts';
import { renderText } from '../../reports/text/text.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import type { Progress } from '../../runner/run/progress.ts';
import { progressOn, SILENT } from '../../runner/run/progress.ts';
import type { ReplayResult } from '../../runner/run/replay.ts';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { RunFolder } from '../../runner/store/run-folder.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { printResult } from '../shared/output.ts';
import { runNamed } from '../shared/saved-run.ts';

/**
 * `wavetank replay`. Exit code 0 if the run is the same, 1 if it is not. For a run of another
 * trace version, the outcome decides instead.
 */
export async function replayCommand(
  run: string | undefined,
  flags: OutputFlags & OutFlags & { readonly expectFixed?: boolean; readonly bisect?: Bisection },
): Promise<number> {
  if (flags.bisect)
    return (await loadExtension('serverFindings')).bisectFinding(run, flags, flags.bisect);
  const concluded = await (await import('../replay/killed-run.ts')).concludeIfKilled(run, flags);
  if (concluded && !concluded.contract?.findings.some(isRepeatable)) {
    printResult(flags, concluded.summary, (look) => renderText(concluded, look));
    return concluded.summary.exitCode;
  }
  if (concluded) warn(`the run was killed; its verdict is now saved: ${concluded.summary.verdict}`);
  const saved = await (await import('../shared/saved-findings.ts')).savedFindings(run, flags);
  if (saved) return (await loadExtension('serverFindings')).replayFindings(saved, flags);
  if (flags.expectFixed) {
    throw new UsageError(
      '--expect-fixed: this run was simulated, and has no findings of a real server: leave out the flag',
    );
  }
  const folder = await runNamed(run, flags);
  // Imported late, so that usage errors appear at once.
  const { replay, replayAnswer } = await import('../../runner/run/replay.ts');
  const progress = flags.quiet === true ? SILENT : progressOn(process.stderr);
  const interrupt = new Interrupt(progress.say, flags.tied);
  const result = await replay(folder, progress, () => interrupt.asked);
  const completed = result.saved && (await withSavedTrace(folder, progress, interrupt));
  interrupt.dispose();
  for (const warning of result.warnings) progress.say(`warning: ${warning}`);
  const interrupted = interrupt.asked && !completed;
  printResult(flags, replayAnswer(result, interrupted), (look) =>
    interrupted
      ? 'interrupted: the rest of the trace was not compared\n'
      : `${fitted(look, describeReplay(result, folder.path))}\n${completed ? renderText(completed, look) : ''}`,
  );
  if (interrupted) return EXIT.unknown;
  return (result.otherVersion?.reproduced ?? result.same) ? EXIT.valid : EXIT.invalid;
}

/** The new result of a killed run, with the steps of its failure. */
async function withSavedTrace(
  folder: RunFolder,
  progress: Progress,
  interrupt: Interrupt,
): Promise<RunReport> {
  const { traceSavedRun } = await import('../../runner/run/trace-failure.ts');
  await traceSavedRun(folder, { progress, stopping: () => interrupt.asked });
  return (await import('../../runner/report/stored-report.ts')).readStoredReport(folder.path);
}

function describeReplay(result: ReplayResult, folder: string): string {
  const { same, verdict, outcome, original, hash, events, difference, otherVersion } = result;
  if (otherVersion !== undefined) {
    const { reproduced, recorded, current } = otherVersion;
    const versions = `saved with trace version ${recorded}, run with ${current}`;
    return `${reproduced ? 'reproduced' : 'not reproduced'} (${versions})\n${outcome}`;
  }
  if (same) {
    const line = `same: hash ${hash} after ${events} events, as in ${folder} (${verdict})`;
    if (result.saved) return `${line}\nThe verdict of the part that ran is now saved:`;
    return verdict === original.verdict && verdict !== 'unknown' ? line : `${line}\n${outcome}`;
  }
  const change =
    verdict === original.verdict
      ? `is still ${verdict}`
      : `was ${original.verdict}, and is now ${verdict}`;
  return joined([`different: ${folder} ${change}`, verdict !== 'valid' && outcome, difference]);
}
