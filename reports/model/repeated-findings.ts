import type { VerdictKind } from '../../checker/checker.ts';
import type { Rate } from '../../checker/contract/finding.ts';
import type { Label } from '../../rules/label.ts';

/** Output of `replay --json` and `shrink --json` for the findings of real servers. */
export interface RepeatedFindings {
  /** Name and version of this format. */
  readonly schema: 'wavetank.findings/1';
  /** `invalid` if a repetition broke the contract; `unknown` if a finding could not be repeated. */
  readonly verdict: VerdictKind;
  /** The server on which they were repeated, such as `TiDB v8.5.0`. */
  readonly version: string;
  /** Whether the user interrupted it. */
  readonly interrupted: boolean;
  /** In the order of the report. */
  readonly findings: readonly RepeatedFinding[];
}

/** The repetitions of one finding. */
export interface RepeatedFinding {
  /** Its signature. */
  readonly signature: string;
  /** Its folder. */
  readonly folder: string;
  /** Its rate now. */
  readonly rate: Rate;
  /** Its saved rate, if that was measured. */
  readonly savedRate?: Rate;
  /** The signatures of other problems in its repetitions. */
  readonly others: readonly string[];
  /** Why it was not repeated, or why its repetitions decide nothing. */
  readonly obstacle?: string;
  /** Its new label, if a run with `--base` had left it open. */
  readonly label?: Label;
}
