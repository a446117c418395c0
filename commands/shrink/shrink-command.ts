import { join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { span } from '../../base/virtual-time.ts';
import { loadExtension } from '../../extensions.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { framed } from '../../reports/terminal/framed.ts';
import { fitted, type TextOptions } from '../../reports/terminal/terminal.ts';
import { commandLines, sections } from '../../reports/text/layout.ts';
import { rowLines } from '../../reports/text/row-lines.ts';
import { explainShrunk, formatRunSize } from '../../reports/text/shrink-text.ts';
import { contributionRows } from '../../runner/report/contribution-row.ts';
import { configFileOf, configFileToAddTo } from '../../runner/request/config-file.ts';
import { parseFlag, parseJobs, wallMs } from '../../runner/request/parse-flags.ts';
import { failureName } from '../../runner/run/failed-check.ts';
import { fittingJobs } from '../../runner/run/resources.ts';
import { warn } from '../../runner/run/warn.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { Scalar } from '../../runner/settings/scalar.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { LongWork } from '../shared/long-work.ts';
import { printResult } from '../shared/output.ts';
import { type KeepFinding, type SavedFindings, savedFindings } from '../shared/saved-findings.ts';
import { runNamed } from '../shared/saved-run.ts';
import type { KeptScenario } from './keep.ts';
import type { NotReproduced } from './shrink.ts';
import type { ShrinkFlags } from './shrink-options.ts';
import { shrunkBySoak } from './shrunk-by-soak.ts';

/** A shorter budget is used up by starting the workers. */
const BUDGET_MIN_MS = 2000;

/** After a budget without a result, the advice is so many times as much. */
const LONGER_BUDGET = 4;

const FAILURE_NUMBER: Scalar<number> = {
  expected: "the number of a failure in the run's result, such as 2",
  parse: (text) => (/^[1-9]\d{0,3}$/.test(text) ? Number(text) : undefined),
};

/** `wavetank shrink`: the smallest run that still fails. Exit code 3 if it does not fail again. */
export async function shrinkCommand(run: string | undefined, flags: ShrinkFlags): Promise<number> {
  let budgetMs = wallMs('budget', flags.budget, BUDGET_MIN_MS);
  const jobs = parseJobs(flags) ?? fittingJobs();
  const failure = parseFlag('failure', FAILURE_NUMBER, flags.failure);
  // A refusal should come before the search. The file is chosen again afterwards.
  if (flags.keep) configFileToAddTo(flags.config);
  const saved = await savedFindings(run, flags);
  if (saved && failure !== undefined)
    throw new UsageError("--failure is for simulated runs: name the finding's folder instead");
  if (saved) {
    const keep = flags.keep && (await keeperOf(saved, flags));
    return (await loadExtension('serverFindings')).shrinkFindings(saved, flags, budgetMs, keep);
  }
  const named = await runNamed(run, flags);
  const folder = failure === undefined ? shrunkBySoak(named, run) : named;
  const { shrink } = await import('./shrink.ts');
  const { ShrinkProgress } = await import('./shrink-progress.ts');
  const farewell =
    'stopping, and saving the smallest run so far (press Ctrl-C again to stop at once)';
  const progress = new ShrinkProgress((text) => work.say(text));
  const work: LongWork = new LongWork(flags, () => progress.state(), farewell);
  const { stop } = work;
  const report = await shrink({
    folder,
    failure,
    budgetMs,
    jobs,
    stop,
    warn,
    watcher: progress,
    begin: (chosenMs, trialMs, earlier) => {
      budgetMs = chosenMs;
      progress.begin(folder.path, chosenMs, trialMs, earlier);
    },
    smaller: (found) => progress.smaller(found),
  }).finally(() => work.end());
  if ('failedCheck' in report) {
    warn(`${folder.path}: ${whyNotShrunk(report, stop.aborted, budgetMs ?? 0)}`);
    return EXIT.unknown;
  }
  const kept =
    flags.keep &&
    (await (await import('./keep.ts')).keepRun(report, configFileToAddTo(flags.config)));
  printResult(flags, report, (look) => renderShrinkText(report, look) + keptText(kept, look));
  return EXIT.valid;
}

/** Throws a `UsageError` unless the user has chosen one finding. */
async function keeperOf(
  { findings, folder, where }: SavedFindings,
  flags: ShrinkFlags,
): Promise<KeepFinding> {
  if (findings.length > 1) {
    const first = join(folder, FILES.findings, findings[0]?.name ?? '');
    const command = formatCommand('shrink', [first], { keep: true });
    throw new UsageError(`--keep takes one finding: name its folder, as in ${command}`);
  }
  const { keepFinding } = await import('./keep.ts');
  return (finding) => {
    const kept = keepFinding(finding, where, configFileToAddTo(flags.config));
    return (look) => keptText(kept, look);
  };
}

function keptText(kept: KeptScenario | undefined, look: TextOptions): string {
  if (kept === undefined) return '';
  const { file, name, usual, script } = kept;
  const config = file === configFileOf() ? undefined : file;
  const command = formatCommand('run', [], { config, scenario: name });
  return sections([
    usual !== undefined && fitted(look, `the new scenario ${usual} runs what a soak ran before`),
    commandLines(`kept in ${script ? `${file} and ${script}` : file}`, command, look),
  ]);
}

function whyNotShrunk(
  { failedCheck, result }: NotReproduced,
  isStopped: boolean,
  budgetMs: number,
): string {
  if (result === undefined) {
    if (isStopped) return 'interrupted before any run failed: nothing was saved';
    return `no run failed within ${formatDuration(budgetMs * 1000)}: try a longer --budget`;
  }
  const [other] = result.failures;
  const instead =
    other === undefined ? `the run is ${result.verdict}` : `${failureName(other)} fails instead`;
  return `${failureName(failedCheck)} does not fail again: ${instead}`;
}

function renderShrinkText(report: ShrinkReport, look: TextOptions): string {
  const { before, after, contributions, trials, timedOut, wallSeconds, ending, command } = report;
  const words = contributionRows(contributions);
  const rows = words.map(({ part, without, breaksAt }) => [part, without, breaksAt.join('\n')]);
  const why = {
    complete: 'nothing more can be removed',
    time: 'the budget ran out before it was as small as possible',
    stopped: 'interrupted',
  };
  const tried = `${counted(trials, 'run')} tried in ${span(wallSeconds * 1e6)}; ${why[ending]}`;
  const name = failureName(report);
  if (report.report === undefined && formatRunSize(before) === formatRunSize(after))
    return sections(
      [fitted(look, `no smaller run violates ${name}: ${tried}`)],
      howToContinue(report, look),
    );
  const sizes = [
    { name: 'before', lines: [formatRunSize(before)] },
    ...(report.continuedFrom
      ? [{ name: 'start', lines: [`${formatRunSize(report.continuedFrom)}, as shrunk earlier`] }]
      : []),
    { name: 'now', lines: [formatRunSize(after)] },
    {
      name: 'search',
      lines: [tried, ...(timedOut ? [`${counted(timedOut, 'trial')} timed out`] : [])],
    },
  ];
  return sections(
    [`${name} still fails`, ...explainShrunk(report)].map((line) => fitted(look, line)),
    rowLines(sizes, look),
    [rows.length > 0 && framed(['remaining', 'without it', 'threshold'], rows, look)],
    [
      report.report !== undefined && `report: ${join(report.run, report.report)}`,
      commandLines('run it', command, look),
      ...howToContinue(report, look),
    ],
  );
}

function howToContinue(
  { ending, run, wallSeconds, failure }: ShrinkReport,
  look: TextOptions,
): string[] {
  if (ending === 'complete') return [];
  const budget = `${Math.ceil((LONGER_BUDGET * wallSeconds) / 60)}m`;
  const command = formatCommand('shrink', [run], { ...(failure && { failure }), budget });
  return [commandLines('to continue', command, look)];
}
