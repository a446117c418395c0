import { availableParallelism } from 'node:os';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { framed } from '../../reports/text/framed.ts';
import { describeNoReturn, formatRunSize } from '../../reports/text/shrink-text.ts';
import { span } from '../../reports/virtual-time.ts';
import { counted } from '../../reports/wording.ts';
import { contributionRow } from '../../runner/report/contribution-row.ts';
import { wholeNumber } from '../../runner/settings/scalar.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { BUDGET_MS, type ShrinkFlags } from '../flags/command-options.ts';
import { parseFlag, wallMs } from '../flags/parse-flags.ts';
import { runNamed } from '../flags/resolve.ts';
import { LongWork } from '../shared/long-work.ts';
import { printResult, warn } from '../shared/outcome.ts';
import { nameOf } from './anomaly.ts';

/** A shrink that is over sooner finds nothing. */
const BUDGET_MIN_MS = 2000;

/** `wavetank shrink`: the smallest run that still fails. Exit code 3 if the run does not. */
export async function shrinkCommand(run: string, flags: ShrinkFlags): Promise<number> {
  const budgetMs = wallMs('budget', flags.budget, BUDGET_MIN_MS) ?? BUDGET_MS;
  const jobs = parseFlag('jobs', wholeNumber(1, 1024), flags.jobs) ?? availableParallelism();
  const folder = await runNamed(run, flags);
  const { shrink } = await import('./shrink.ts');
  const { sizeOfRun } = await import('./reduce-load.ts');
  const startedMs = performance.now();
  let shownSize = '';
  const elapsedMs = (): number => performance.now() - startedMs;
  const farewell = 'ending, and keeping the smallest run so far (again: end at once)';
  const state = () => ({
    parts: [shownSize === '' ? 'running it again' : `looking for less than ${shownSize}`],
    done: Math.min(1, elapsedMs() / budgetMs),
  });
  const work = new LongWork(flags, state, farewell);
  const { say, stop } = work;
  say(`shrinking ${folder.path}, for at most ${budgetMs / 1000} s`);
  const report = await shrink({
    folder,
    budgetMs,
    jobs,
    program: ownProgram(),
    stop,
    tell: warn,
    smaller: (found) => {
      const size = formatRunSize(sizeOfRun(found));
      // Only its times were shortened, by less than is shown.
      if (size === shownSize) return;
      shownSize = size;
      const seconds = Math.round(elapsedMs() / 1000);
      say(`${String(seconds).padStart(3)} s  fails with ${size}`);
    },
  }).finally(() => work.end());
  if (report === undefined) {
    const why = stop.aborted
      ? 'was not run again: nothing was kept'
      : `did not fail again within ${budgetMs / 1000} s: try a longer --budget`;
    warn(` ${folder.path} ${why}`);
    return EXIT.unknown;
  }
  printResult(flags, report, () => renderShrinkText(report));
  return EXIT.valid;
}

function renderShrinkText(report: ShrinkReport): string {
  const { before, after, contributions, trials, wallSeconds, ending, command } = report;
  const words = contributions.map(contributionRow);
  const rows = words.map(({ part, without, breaksAt }) => [part, without, breaksAt.join('\n')]);
  const why = {
    complete: 'nothing that was tried can be left out',
    time: 'its time was over: a longer --budget may find less',
    stopped: 'it was stopped',
  };
  return `${[
    `${nameOf(report)} still fails`,
    `before: ${formatRunSize(before)}`,
    `now:    ${formatRunSize(after)}`,
    ...describeNoReturn(report),
    ...(rows.length === 0 ? [] : [framed(['what is left', 'without it', 'breaks at'], rows)]),
    `${counted(trials, 'run')} tried in ${span(wallSeconds * 1e6)}; ${why[ending]}`,
    `run it: ${command}`,
  ].join('\n')}\n`;
}
