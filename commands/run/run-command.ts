import { count } from '../../base/counted.ts';
import { formatFlags } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf, ledgerOptions } from '../../cases/index.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { githubNoteOfRun } from '../../reports/ci/github.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { renderText } from '../../reports/text/text.ts';
import { signed } from '../../reports/wording/wording.ts';
import type { RunState } from '../../runner/phases/input-and-result.ts';
import type { RunCommandFlags } from '../../runner/request/common-flags.ts';
import { parseJobs } from '../../runner/request/parse-flags.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { optimiseLate, SHORT_RUN_US } from '../../runner/run/compiler.ts';
import { describeCost, rejectOversizedLedger } from '../../runner/run/ledger-size.ts';
import { type Progress, progressOn, SILENT } from '../../runner/run/progress.ts';
import { isCutOff, timeLimitOf } from '../../runner/run/time-limit.ts';
import { warn } from '../../runner/run/warn.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { portable, portablePath } from '../../runner/settings/project-path.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { addToIndex, startIndex } from '../../runner/soak/results-folder/write-index.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { noteOnIssueCommand } from '../reproduce/issue-32624.ts';
import { confirmPressure } from '../shared/confirm.ts';
import { writeGithubNote } from '../shared/github-output.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { printResult } from '../shared/output.ts';
import {
  attachToSupervisor,
  isSupervised,
  MANY_ROWS,
  receiveInterrupts,
  supervise,
} from './supervised-run.ts';

const FINISHING = 'finishing the run with all its checks (press Ctrl-C again to stop at once)';

/** `wavetank run`: runs a case, prints the result, and returns the verdict's exit code. */
export async function runCommand(
  caseName: string | undefined,
  flags: RunCommandFlags & { readonly jobs?: string },
): Promise<number> {
  const { options: resolved, out, wallLimitMs, totalMs } = await resolve(caseName, flags);
  const options = withJobs(resolved, flags);
  if (capabilitiesOf(options.case).searchesMemory) await confirmPressure(options, flags);
  rejectOversizedLedger(options);
  const timeLimit = totalMs === undefined ? undefined : timeLimitOf(totalMs);
  const { accounts = 0, ledgerAgeUs } = options.caseOverrides;
  const hasPast = Boolean(ledgerAgeUs || options.caseOverrides.rows);
  const rows = hasPast ? loadedRows(ledgerOptions(options)) : accounts;
  const isLarge = rows >= MANY_ROWS && targetOf(options).isSimulated;
  if (isLarge && !isSupervised()) return supervise();
  if (targetOf(options).isSimulated && options.runTimeUs <= SHORT_RUN_US) optimiseLate();
  const hasBase = options.base !== undefined;
  const shown =
    flags.quiet === true ? SILENT : progressOn(process.stderr, undefined, wallLimitMs, hasBase);
  const progress = isLarge ? reportingToSupervisor(shown) : shown;
  for (const line of firstLines(options)) progress.say(line);
  if (isLarge) progress.say(`loading ${count(rows)} ${hasPast ? 'rows' : 'accounts'}`);
  // Imported late, so that usage errors and the first line appear at once.
  const { run } = await import('../../runner/run/run.ts');
  let exitCode: number = EXIT.unknown;
  let hasVerdict = false;
  const notify = (): void =>
    progress.say(hasVerdict ? 'stopping; the verdict is saved' : FINISHING);
  const interrupt = new Interrupt(notify, flags.tied, () => process.exit(exitCode));
  if (isLarge) receiveInterrupts();
  const update = (state: RunState): void => {
    if (state.violations.length > 0) exitCode = EXIT.invalid;
    progress.update(state);
  };
  const onVerdict = (summary: RunSummary): void => {
    exitCode = summary.exitCode;
    hasVerdict = true;
    startIndex(out);
  };
  const unwritable = (error: StoreError): void => {
    progress.done();
    warn(pasteable(error.message));
  };
  const report = await run({
    options,
    out,
    progress: { ...progress, update },
    isLive: true,
    keptFlags: keptFlagsOf(flags, out),
    wallLimitMs,
    timeLimit,
    stopping: () => isCutOff(timeLimit),
    finishing: () => (interrupt.asked ? 'interrupt' : undefined),
    onVerdict,
    beforeSlowReplay: ({ summary }) => sayVerdict(summary, progress),
    unwritable,
  }).finally(() => {
    progress.done();
    interrupt.dispose();
  });
  return conclude(report, flags, out);
}

/** A printed command may leave out the configuration, so it names the results folder of that too. */
function keptFlagsOf(flags: RunCommandFlags, out: string): string {
  const { out: given, for: wallLimit, yes, json, quiet, verbose } = flags;
  const isDefault = given === undefined && portablePath(out) === portablePath(DEFAULTS.out);
  const folder = isDefault ? undefined : portablePath(out);
  return formatFlags({ out: folder, for: wallLimit, yes: yes === true, json, quiet, verbose });
}

function sayVerdict({ verdict, headline, cause, report }: RunSummary, progress: Progress): void {
  progress.say(`${signed(verdict)}: ${oneLine(headline?.sentence ?? cause)}`);
  progress.say(`report so far: ${report}`);
}

/** Prints the result, lists it in the store, and returns its exit code. */
function conclude(report: RunReport, flags: RunCommandFlags, out: string): number {
  for (const warning of report.summary.warnings ?? []) warn(warning);
  printResult(flags, report.summary, (look) => renderText(report, look));
  writeGithubNote(githubNoteOfRun(report));
  addToIndex(out, report.summary.runDir, warn);
  return report.summary.exitCode;
}

/** Notifies the parent process when the setup phase is over. */
function reportingToSupervisor(progress: Progress): Progress {
  const loaded = attachToSupervisor();
  return {
    ...progress,
    update(state) {
      if (state.safety !== undefined) loaded();
      progress.update(state);
    },
  };
}

function firstLines(options: RunOptions): string[] {
  const note = targetOf(options).isSimulated ? noteOnIssueCommand(options) : undefined;
  return [
    `${portable(options).case}, seed ${options.seed}`,
    note ?? [],
    describeCost(options) ?? [],
  ].flat();
}

/** Applies `--jobs` to a run. Throws a `UsageError` for a run that has no jobs. */
function withJobs(options: RunOptions, flags: { readonly jobs?: string }): RunOptions {
  const jobs = parseJobs(flags);
  if (jobs === undefined) return options;
  if (!capabilitiesOf(options.case).searchesMemory || targetOf(options).place.kind !== 'local') {
    throw new UsageError(
      '--jobs: only the case memory with --target=local has jobs: leave it out, or use soak to run several seeds at a time',
    );
  }
  return { ...options, jobs };
}
