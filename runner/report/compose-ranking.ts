import type { CheckResult } from '../../checker/checker.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { markKnownDefects } from '../../checker/contract/known-defects.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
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
  // The simulation has no known defects of TiDB, and its replay starts at the earliest violation.
  if (target.isSimulated)
    return { findings: found, contenders: checks.map((check) => withSpillBlamed(check, memory)) };
  const findings = markKnownDefects(found);
  return { findings, contenders: withoutLesserFindings(checks, findings) };
}
