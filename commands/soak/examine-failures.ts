import { join } from 'node:path';
import { logLateTraces } from '../../runner/soak/folder/late-traces.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { type EndedSoak, saveSoakReport } from './report-soak.ts';
import type { ShrinkFailures } from './shrink-failures.ts';

interface Examination extends Pick<ShrinkFailures, 'jobs' | 'stop' | 'say'> {
  readonly isQuiet: boolean | undefined;
  readonly shrinks: boolean;
}

interface ReportedSoak {
  readonly ended: EndedSoak;
  readonly report: SoakReport;
}

/** Replays and shrinks the failures of a simulated soak, and saves what that adds to its report. */
export async function examineFailures(
  saved: ReportedSoak,
  request: Examination,
): Promise<SoakReport> {
  const startedMs = performance.now();
  const { ended, report } = await traceFailures(saved, request);
  if (!request.shrinks) return report;
  const { shrinkFailures } = await import('./shrink-failures.ts');
  const notShrunk = await shrinkFailures({
    ...request,
    folder: ended.folder,
    failures: report.failures,
    spentMs: performance.now() - startedMs,
  });
  return saveSoakReport(ended, notShrunk);
}

/** A traced cause can regroup the failures, whose new examples are then traced in turn. */
async function traceFailures(saved: ReportedSoak, request: Examination): Promise<ReportedSoak> {
  const { traceRuns } = await import('../shared/trace-runs.ts');
  const tried = new Set<string>();
  let { ended, report } = saved;
  for (;;) {
    const { folder, end } = ended;
    const runs = examplesOf(report).filter((run) => !tried.has(run));
    for (const run of runs) tried.add(run);
    const paths = runs.map((run) => join(folder.path, run));
    await traceRuns(paths, () => request.stop.aborted, request.isQuiet);
    const { log } = end;
    if (!logLateTraces(folder, log, runs)) return { ended, report };
    ended = { ...ended, end: { ...end, summary: new SoakSummary(log), logBytes: log.bytes } };
    report = saveSoakReport(ended);
  }
}

/** The summary sends its reader to the seed with the worst harm, too. */
function examplesOf({ failures }: SoakReport): string[] {
  const runs = failures.flatMap(({ runDir, harms }) => [runDir, harms[0]?.runDir ?? '']);
  return [...new Set(runs)].filter((run) => run !== '');
}
