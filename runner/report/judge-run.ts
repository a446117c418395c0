/** The one path from the checks of a run to its verdict, whether or not the run is saved. */

import { type CheckResult, compose } from '../../checker/checker.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { markKnownDefects } from '../../checker/contract/known-defects.ts';
import type { ResultCounters } from '../../reports/model/result-counters.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { checksOfWorstFailure } from '../phases/worst-failure.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { composeCounters } from './compose-counters.ts';
import { withSpillBlamed } from './compose-memory.ts';
import { withoutLesserFindings } from './lesser-findings.ts';

export interface JudgedRun extends ReturnType<typeof compose> {
  /** With those that need the counters. */
  readonly checks: readonly CheckResult[];
  readonly counters: ResultCounters;
  readonly findings: readonly ContractFinding[];
  /** The checks that may decide the verdict, and give the headline. */
  readonly contenders: readonly CheckResult[];
}

export function judgeRun(result: PhasesResult, options: RunOptions): JudgedRun {
  const { counters, checks } = composeCounters(result, options);
  const { isSimulated } = targetOf(options);
  const found = result.contract?.findings ?? [];
  // The simulation has no known defects of TiDB.
  const findings = isSimulated ? found : markKnownDefects(found);
  const contenders = checksOfWorstFailure(
    isSimulated
      ? checks.map((check) => withSpillBlamed(check, result.memory))
      : withoutLesserFindings(checks, findings),
  );
  return { ...compose(contenders), checks, counters, findings, contenders };
}
