import type { Coverage } from '../../reports/model/coverage.ts';
import type { PhasesResult } from '../../runner/phases/input-and-result.ts';
import { composeCounters } from '../../runner/report/compose-counters.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { coverageOf } from '../../runner/store/json-fields.ts';

/** The `coverage` that the summary of a run would have. */
export function coverageOfResult(run: { result: PhasesResult; options: RunOptions }): Coverage {
  return coverageOf(composeCounters(run.result, run.options).counters);
}
