import { type CaseKind, kindNamed } from '../../cases/index.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { composeReport } from '../../runner/report/compose-report.ts';
import { failureOf, retrace } from '../../runner/report/retrace/retrace.ts';
import { drain } from '../../runner/run/drain.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { windowOf } from '../../runner/store/log-files.ts';
import { LogSample } from '../../runner/store/log-sample.ts';
import { versions } from '../../runner/store/version.ts';

/** The report of a run as `wavetank run` composes it, before any replay and without files. */
export async function reportInMemory(
  options: RunOptions,
  edit = (check: CheckResult): CheckResult => check,
): Promise<RunReport> {
  const ops: Op[] = [];
  const input = assemble(options, { ...UNWATCHED, operation: (op) => void ops.push(op) }, drain);
  const result = await runPhases(input);
  return composeReport({
    ...input,
    options,
    result: { ...result, checks: result.checks.map(edit) },
    versions: versions(),
    logs: { add() {}, sample: new LogSample(), window: () => windowOf([], 0) },
    wallSeconds: 0,
    peakMemoryBytes: 0,
    find: async (indices) => ops.filter(({ index }) => indices.includes(index)),
    paths: { folder: 'run', html: 'report.html', plan: 'plan.yaml' },
  });
}

/** The report after the replay of its failure. */
export async function retracedInMemory(options: RunOptions, report: RunReport): Promise<RunReport> {
  const failure = failureOf(report);
  const kind = kindNamed(options.case) as CaseKind;
  const stopping = (): boolean => false;
  return {
    ...report,
    ...(failure && (await retrace({ options, kind, failure, stopping }, drain))),
  };
}
