import { count } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf, ledgerOptions } from '../../cases/index.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import { githubNoteOfRun } from '../../reports/ci/github.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { fitted, joined, oneLine } from '../../reports/terminal/terminal.ts';
import { renderText } from '../../reports/text/text.ts';
import { signed } from '../../reports/wording/wording.ts';
import type { RunState } from '../../runner/phases/input-and-result.ts';
import type { OutputFlags, RunCommandFlags } from '../../runner/request/common-flags.ts';
import { type OutFlags, resolve } from '../../runner/request/resolve.ts';
import { rejectOversizedLedger } from '../../runner/run/ledger-size.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import { type Progress, progressOn, SILENT } from '../../runner/run/progress.ts';
import type { ReplayResult } from '../../runner/run/replay.ts';
import { warn } from '../../runner/run/warn.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { portable } from '../../runner/settings/project-path.ts';
import { rejectLateDefects } from '../../runner/settings/seeded-defects.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { writePlan } from '../../runner/settings/write-yaml.ts';
import { addToIndex } from '../../runner/soak/write-index.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { RunFolder } from '../../runner/store/run-folder.ts';
import type { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { confirmPressure } from '../shared/confirm.ts';
import { writeGithubNote } from '../shared/github-output.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { printResult } from '../shared/output.ts';
import { runNamed } from '../shared/saved-run.ts';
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
  flags: RunCommandFlags,
): Promise<number> {
  const { options, out, wallLimitMs } = await resolve(caseName, flags);
  // A shrunk run, which has a plan, may fail in the checks after its workload.
  if (options.plan === undefined) rejectLateDefects(options.bugs, options.runTimeUs);
  if (capabilitiesOf(options.case).searchesMemory) await confirmPressure(options, flags);
  rejectOversizedLedger(options);
  const { accounts = 0, ledgerAgeUs } = options.caseOverrides;
  const rows = ledgerAgeUs ? loadedRows(ledgerOptions(options)) : accounts;
  const isLarge = rows >= MANY_ROWS && targetOf(options).isSimulated;
  if (isLarge && !isSupervised()) return supervise();
  const shown = flags.quiet === true ? SILENT : progressOn(process.stderr, undefined, wallLimitMs);
  const progress = isLarge ? reportingToSupervisor(shown) : shown;
  progress.say(`${portable(options).case}, seed ${options.seed}`);
  if (isLarge) progress.say(`loading ${count(rows)} ${ledgerAgeUs ? 'rows' : 'accounts'}`);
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
  };
  const unwritable = (error: StoreError): void => {
    progress.done();
    warn(pasteable(error.message));
  };
  const beforeSlowReplay = ({ summary }: RunReport): void => {
    progress.say(
      `${signed(summary.verdict)}: ${oneLine(summary.headline?.sentence ?? summary.cause)}`,
    );
    progress.say(`report so far: ${summary.report}`);
  };
  const report = await run({
    options,
    out,
    progress: { ...progress, update },
    isLive: true,
    wallLimitMs,
    stopping: () => false,
    finishing: () => (interrupt.asked ? 'interrupt' : undefined),
    onVerdict,
    beforeSlowReplay,
    unwritable,
  }).finally(() => {
    progress.done();
    interrupt.dispose();
  });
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

/**
 * `wavetank replay`. Exit code 0 if the run is the same, 1 if it is not. For a run of another
 * trace version, the outcome decides instead.
 */
export async function replayCommand(
  run: string | undefined,
  flags: OutputFlags & OutFlags & { readonly expectFixed?: boolean },
): Promise<number> {
  const concluded = await (await import('../replay/killed-run.ts')).concludeIfKilled(run, flags);
  if (concluded && !concluded.contract?.findings.some(isRepeatable)) {
    printResult(flags, concluded.summary, (look) => renderText(concluded, look));
    return concluded.summary.exitCode;
  }
  if (concluded) warn(`the run was killed; its verdict is now saved: ${concluded.summary.verdict}`);
  const saved = await (await import('../shared/saved-findings.ts')).savedFindings(run, flags);
  if (saved)
    return (await import('../../extensions/servers/findings/replay-findings.ts')).replayFindings(
      saved,
      flags,
    );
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

/** `wavetank plan`: prints the faults of a run on standard output, without running anything. */
export async function planCommand(
  caseName: string | undefined,
  flags: RunCommandFlags,
): Promise<number> {
  const { options } = await loadDefinitions((await resolve(caseName, flags)).options);
  const plan = decidePlan(options);
  const { seed } = options;
  const json = JSON.stringify({ schema: 'wavetank.plan/1', seed, faults: plan.faults });
  process.stdout.write(flags.json ? `${json}\n` : `# seed ${seed}\n${writePlan(plan)}`);
  return EXIT.valid;
}
