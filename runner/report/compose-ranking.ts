import type { CheckResult } from '../../checker/checker.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { markKnownDefects } from '../../checker/contract/known-defects.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { checksOfWorstFailure } from '../phases/worst-failure.ts';
import type { RunTarget } from '../settings/target.ts';
import { withSpillBlamed } from './compose-memory.ts';
import { withoutLesserFindings } from './lesser-findings.ts';

export interface Ranking {
  readonly findings: readonly ContractFinding[];
  /** The checks that may give the headline. */
  readonly contenders: readonly CheckResult[];
}

export function composeRanking(result: PhasesResult, target: RunTarget): Ranking {
  const { contract, checks, memory } = result;
  const found = contract?.findings ?? [];
  // The simulation has no known defects of TiDB.
  const findings = target.isSimulated ? found : markKnownDefects(found);
  const candidates = target.isSimulated
    ? checks.map((check) => withSpillBlamed(check, memory))
    : withoutLesserFindings(checks, findings);
  return { findings, contenders: checksOfWorstFailure(candidates) };
}
