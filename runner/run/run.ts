/**
 * A whole run, on any target:
 *
 * ```
 *              ┌─ cluster  ─┐
 *   options ───┼─ workload  ├─▶ setup ─▶ faults ─▶ heal ─▶ checks ─▶ verdict ─▶ report
 *              └─ plan     ─┘  └─────────── run-phases.ts ──────┘
 * ```
 *
 * The options have every default resolved, so equal options give equal simulations. Neither
 * `assemble` nor the phases use files or wall time: `run-observer.ts` saves the history and the logs
 * as they come, and `run-writer.ts` saves the result.
 */

import { loadExtension } from '../../extensions.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { withExistingPage } from '../report/render.ts';
import { missingTurnWarning } from '../settings/named-faults.ts';
import { targetOf } from '../settings/target.ts';
import { assemble } from '../simulation/assemble.ts';
import { drain } from './drain.ts';
import { explainByReplay } from './explain-failure.ts';
import { rejectOversizedLedger } from './ledger-size.ts';
import { type Loaded, loadDefinitions } from './load-definitions.ts';
import type { OpenRun, RunPlacement } from './open-run.ts';
import { type NodeRunRequest, RunWriter } from './run-writer.ts';

/**
 * Runs a case and saves everything in a new folder. Throws a `StoreError` when the folder cannot be
 * written, unless the run is invalid: a violation counts even if it cannot be saved.
 */
export async function run(request: NodeRunRequest): Promise<RunReport> {
  const startedMs = performance.now();
  rejectOversizedLedger(request.options);
  const loaded = await loadDefinitions(request.options, request.given);
  for (const conflict of loaded.options.conflicts ?? [])
    request.progress.say(`warning: the result will be unknown: ${conflict}`);
  const warning = missingTurnWarning(loaded.options);
  if (warning !== undefined) request.progress.say(warning);
  const writer = new RunWriter(request, loaded.options, startedMs);
  try {
    // The options become a cluster, a workload and a plan of faults.
    const opened = await openRun(loaded, writer, request);

    // The workload runs under the faults, they are healed, and the history is checked.
    let result: PhasesResult;
    try {
      writer.begin(opened);
      result = await runPhasesOnNode(opened.input);
    } catch (error) {
      await opened.abandon();
      throw error;
    }
    if (opened.release) result = await opened.release(result, writer.saveLate);
    await writer.endHistory(result);

    // With `--base`, a violation counts only after it has been tried on that build.
    if (opened.compare) result = await opened.compare(result, writer.comparison());

    // The verdict is on disk before anything is rendered.
    const judged = await writer.saveVerdict(result);
    if (request.discardsValid && hasNothingToShow(judged))
      return withExistingPage(writer.folder, judged);
    const report = await writer.saveReport(judged, result);

    // A failure is repeated for its evidence, which the report then shows.
    const explained = await opened.explain(judged, writer.options, request);
    return explained ? await writer.saveExplained(explained) : report;
  } finally {
    writer.close();
  }
}

/** Builds the simulated cluster, or starts the real one. If that fails, the folder is removed. */
async function openRun(
  loaded: Loaded,
  { folder, observer }: RunWriter,
  placement: RunPlacement,
): Promise<OpenRun> {
  const { options, kind } = loaded;
  try {
    if (targetOf(options).isSimulated) {
      const input = assemble(options, observer, drain, kind);
      return { input, options, abandon: () => input.cluster.stop(), explain: explainByReplay };
    }
    const open = placement.keeper?.open ?? (await loadExtension('serverRuns')).openOnServers;
    return await open(loaded, folder, observer, placement);
  } catch (error) {
    folder.discard();
    throw error;
  }
}

/** A valid run may still have findings that it has inherited from its base. */
function hasNothingToShow({ summary }: RunReport): boolean {
  return summary.verdict === 'valid' && !summary.violations?.some(({ label }) => label);
}
