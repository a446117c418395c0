/** The failures that a soak's other files prove, in case a kill or damage kept them from its log. */

import { ifPossible } from '../../../base/if-possible.ts';
import type { FailureGroup } from '../../../reports/model/failure-group.ts';
import { targetOf } from '../../settings/target.ts';
import { RunFolder, runsIn } from '../../store/run-folder.ts';
import { readRunStatus } from '../../store/run-status.ts';
import type { ResultsLog } from '../folder/results-log.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import type { SoakFolder } from '../folder/soak-folder.ts';
import { planOfSeed } from '../scenarios/planned.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import { findingOfRun, resultOfRun } from './result-of-run.ts';

/** Adds them to the log in memory, and returns the folders of the runs that have proved one. */
export function includeUnloggedFailures(
  folder: SoakFolder,
  log: ResultsLog,
  summary: SoakReport | undefined,
): string[] {
  const soakSeconds = log.elapsedSeconds;
  const ofRuns = folder
    .savedSeeds()
    .filter((seed) => mayHaveUnloggedFailure(folder, log, seed))
    .flatMap((seed) => failureInRuns(folder, seed) ?? []);
  const ofSummary = summary?.failures.flatMap(exampleOf) ?? [];
  for (const result of ofRuns) log.include({ ...result, soakSeconds });
  for (const result of ofSummary)
    if (log.get(result.seed)?.outcome !== result.outcome) log.include({ ...result, soakSeconds });
  return ofRuns.map(({ runDir }) => folder.file(runDir));
}

/** Real servers outlive a valid seed. If they then fail, its worker saves a second run. */
export function mayHaveUnloggedFailure(folder: SoakFolder, log: ResultsLog, seed: string): boolean {
  if (!log.isFinal(seed)) return true;
  const { isSimulated } = targetOf(planOfSeed(folder.record.plan, seed).swarm.pins);
  return !isSimulated && log.get(seed)?.outcome === 'valid';
}

type Recovered = Omit<SeedResult, 'soakSeconds'>;

/** A run saves a violation before the soak prints it. */
function failureInRuns(folder: SoakFolder, seed: string): Recovered | undefined {
  const out = folder.runsOf(seed);
  for (const path of runsIn(out).reverse()) {
    const status = ifPossible(() => readRunStatus(new RunFolder(path)));
    if (status?.summary?.verdict !== 'invalid') continue;
    // The soak may have moved since the run recorded its path.
    const summary = { ...status.summary, runDir: path };
    const finding = findingOfRun({ kind: 'verdict', summary });
    const result = resultOfRun(status.options, finding, summary, out, false);
    return { ...result, seed, runDir: folder.relative(path) };
  }
  return undefined;
}

/** A summary has the violations of a failure, but no figures of its seeds. */
function exampleOf(failure: FailureGroup): Recovered[] {
  const { seeds, outcome, verdict, check, cause, signature, command, runDir, headline } = failure;
  const [seed] = seeds;
  if (seed === undefined) return [];
  const violations = failure.violations.map(({ seed: _, runDir: __, ...violation }) => violation);
  const stated = { seed, outcome, verdict, check, cause, signature, violations, command, runDir };
  const figures = { simulatedSeconds: 0, wallSeconds: 0, peakMemoryBytes: 0 };
  const unknown = { hash: '', compared: false, nemeses: [] };
  return [{ ...stated, ...(headline && { headline }), ...figures, ...unknown }];
}
