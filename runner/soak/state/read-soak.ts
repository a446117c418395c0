import { join } from 'node:path';
import { harmsOf } from '../../../reports/failures/rank.ts';
import { INDEX, type SoakFolder } from '../folder/soak-folder.ts';
import { violationsOfSeeds } from '../summary/soak-failures.ts';
import { historyBefore } from '../summary/soak-history.ts';
import { composeSoakReport, inFolder, type SoakReport } from '../summary/soak-report.ts';
import { SoakSummary } from '../summary/soak-summary.ts';
import { endOf, plannedSeeds, readSoakState, type SoakState } from './soak-state.ts';

export interface SavedSoak extends SoakState {
  /** The stored summary, or else a report of the results so far. */
  readonly report: SoakReport;
  /** The totals of its seeds. The first call may read the log. */
  summary(): SoakSummary;
}

/** A saved soak with its report, in any state. Changes nothing in its folder. */
export function readSoak(folder: SoakFolder): SavedSoak {
  const state = readSoakState(folder);
  let totals: SoakSummary | undefined;
  const summary = (): SoakSummary => (totals ??= new SoakSummary(state.log(), folder.record.plan));
  const out = folder.store();
  const index = out === undefined ? '' : join(out, INDEX);
  if (state.report !== undefined) {
    const report = withSeedsOfHarms(inFolder(state.report, folder.path), summary);
    return { ...state, summary, report: { ...report, index } };
  }
  const { ending, error } = state;
  const report = composeSoakReport({
    folder,
    end: endOf(state.log(), plannedSeeds(folder), { ending, ...(error && { error }) }, summary()),
    history: out ? historyBefore(out, folder) : undefined,
    range: folder.record.seeds,
    index,
  });
  return { ...state, summary, report };
}

/** A summary may not say which seed had a harm, but its log does. */
function withSeedsOfHarms(report: SoakReport, summary: () => SoakSummary): SoakReport {
  const all = report.failures.map(({ violations }) => violations);
  const isNamed = [...all.flat(), ...report.harms].every(({ seed }) => seed !== undefined);
  if (isNamed || summary().seeds === 0) return report;
  const { examples } = summary();
  const named = all.map((violations) => violations.filter(({ seed }) => seed !== undefined));
  return { ...report, harms: harmsOf([...named, violationsOfSeeds(examples)], examples.weights()) };
}
