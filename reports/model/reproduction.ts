import type { DocumentedSummary } from './coverage.ts';

/** Result of a reproduction: the JSON value that every rendering starts from. */

export type MemoryLineKind =
  | 'cop-process'
  | 'destroy-token'
  | 'delegate'
  | 'spill-rows'
  | 'spill-groups'
  | 'expensive'
  | 'panic'
  | 'kill'
  | 'failed';

/** Consecutive log lines of one kind. */
export interface LineRun {
  readonly kind: MemoryLineKind;
  /** Label in tables. */
  readonly words: string;
  readonly count: number;
  /** The first line, verbatim. */
  readonly first: string;
  /** Summary of their fields, such as the remaining tokens or the peak memory. */
  readonly detail: string;
}

export interface ColumnResult {
  readonly title: string;
  /** The verdict that is required for the issue to count as reproduced. */
  readonly expected: 'invalid' | 'valid';
  /** Absent if the worker returned no result; `trouble` then says why. */
  readonly summary?: DocumentedSummary;
  readonly trouble: string;
  /** The log of the run's worst statement; empty if no memory action ran. */
  readonly lines: readonly LineRun[];
  readonly command: string;
}

/** A line of the issue's log, and whether the first run logged it too, in the same order. */
export interface IssueLine extends Omit<LineRun, 'first'> {
  readonly found: boolean;
}

/** All runs, and whether the issue was reproduced. */
export interface Reproduction {
  /** Name and version of this format. */
  readonly schema: 'wavetank.reproduce/1';
  /** The seed of all runs. */
  readonly seed: string;
  /** Number of the TiDB issue. */
  readonly issue: string;
  /** The log lines quoted in the TiDB issue, each with whether the first run logged it. */
  readonly issueLog: readonly IssueLine[];
  /** The runs, one for each column of the report. */
  readonly columns: readonly ColumnResult[];
  /** Every run has its expected verdict, and the first one logged `issueLog` in order. */
  readonly reproduced: boolean;
  /** It was interrupted before all runs had finished, so the result is inconclusive. */
  readonly interrupted?: true;
  /** Deviations from the expected log lines and verdicts, one sentence each. */
  readonly differences: readonly string[];
  /** With `--quick`: how the scenario differs from the full one, one sentence each. */
  readonly quick?: readonly string[];
}
