import { UsageError } from '../../base/usage-error.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { renderComparisonText } from '../../reports/text/comparison-text.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { pasteable } from '../flags/pasteable.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { print, printResult } from '../shared/output.ts';
import { compareSaved } from './compare-results.ts';
import { findResult } from './find-result.ts';
import { doNightTasks } from './nights/night-tasks.ts';
import { openInBrowser } from './open-in-browser.ts';
import type { ReportFlags } from './report-options.ts';
import { writePage } from './write-page.ts';

const NO_SINGLE_RESULT =
  '--night, --prune, --max-size and --last-passed apply to the whole results folder: ' +
  'name it with --out, and leave out results, --json and --verbose';

/** `wavetank report`. It exits 0 once the page is written, whatever that says. */
export async function reportCommand(
  run: string | undefined,
  other: string | undefined,
  flags: ReportFlags,
): Promise<number> {
  if (flags.night || flags.lastPassed || (flags.prune ?? flags.maxSize) !== undefined) {
    if (run !== undefined || flags.json || flags.verbose) throw new UsageError(NO_SINGLE_RESULT);
    await doNightTasks(flags, notify);
    return EXIT.valid;
  }
  const isComparison = run !== undefined && other !== undefined;
  const page = await (isComparison ? printComparison([run, other], flags) : printPage(run, flags));
  const problem = flags.open && !flags.json ? await openInBrowser(page) : undefined;
  if (problem !== undefined) warn(`${problem}: open the file in a browser; it needs no other file`);
  return EXIT.valid;
}

function notify(text: string): void {
  warn(printable(pasteable(text)));
}

async function printComparison(names: [string, string], flags: ReportFlags): Promise<string> {
  const comparison = await compareSaved(names, flags, notify);
  printResult(flags, comparison, (look) => renderComparisonText(comparison, look));
  return comparison.page;
}

async function printPage(run: string | undefined, flags: ReportFlags): Promise<string> {
  if (flags.json || flags.verbose) {
    throw new UsageError(
      `${flags.json ? '--json' : '--verbose'} applies to a comparison: name two runs or two soaks`,
    );
  }
  const result = await findResult(run, flags);
  // Scripts read the page's path from standard output.
  if (result.kind === 'soak' && result.overview) print(result.overview, process.stderr);
  if (result.kind === 'run') await completeReport(result.folder);
  const page = writePage(result, notify);
  process.stdout.write(`report: ${printable(page)}\n`);
  return page;
}

/** Makes up for the replay of a failure that was interrupted or left out. */
async function completeReport(folder: string): Promise<void> {
  const { awaitsReplay, running, summary } = readStoredReport(folder);
  if (!awaitsReplay || running) return;
  process.stderr.write(`report so far: ${printable(summary.report)}\n`);
  const { traceRuns } = await import('../shared/trace-runs.ts');
  const interrupt = new Interrupt(warn);
  await traceRuns([folder], () => interrupt.asked);
  interrupt.dispose();
}
