import { join } from 'node:path';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { logLateTraces } from '../../runner/soak/folder/late-traces.ts';
import { planOfSeed } from '../../runner/soak/scenarios/planned.ts';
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
  if (simulatedFailures(saved.ended, saved.report).length === 0) return saved.report;
  const startedMs = performance.now();
  const { ended, report } = await traceFailures(saved, request);
  if (!request.shrinks) return report;
  const { shrinkFailures } = await import('./shrink-failures.ts');
  const notShrunk = await shrinkFailures({
    ...request,
    folder: ended.folder,
    failures: simulatedFailures(ended, report),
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
    const runs = examplesOf(simulatedFailures(ended, report)).filter((run) => !tried.has(run));
    for (const run of runs) tried.add(run);
    const paths = runs.map((run) => join(folder.path, run));
    await traceRuns(paths, () => request.stop.aborted, request.isQuiet);
    const { log } = end;
    if (!logLateTraces(folder, log, runs)) return { ended, report };
    const summary = new SoakSummary(log, ended.folder.record.plan);
    ended = { ...ended, end: { ...end, summary, logBytes: log.bytes } };
    report = saveSoakReport(ended);
  }
}

function simulatedFailures({ folder }: EndedSoak, { failures }: SoakReport): FailureGroup[] {
  return failures.filter(
    ({ seeds: [seed = '0'] }) =>
      targetOf(planOfSeed(folder.record.plan, seed).swarm.pins).isSimulated,
  );
}

/** The summary sends its reader to the seed with the worst harm, too. */
function examplesOf(failures: readonly FailureGroup[]): string[] {
  const runs = failures.flatMap(({ runDir, harms }) => [runDir, harms[0]?.runDir ?? '']);
  return [...new Set(runs)].filter((run) => run !== '');
}
