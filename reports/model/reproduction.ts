import type { RunSummary } from './run-report.ts';

/** Result of a reproduction: one JSON value that its renderings start from. */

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
  /** How it must end for the issue to count as reproduced. */
  readonly expected: 'invalid' | 'valid';
  /** Absent if the worker gave no answer; `trouble` then says why. */
  readonly summary?: RunSummary;
  readonly trouble: string;
  /** The log of the run's worst statement; empty if nothing acted on its memory. */
  readonly lines: readonly LineRun[];
  readonly command: string;
}

/** Lines of the issue's log, and whether the first column has them, too, in this order. */
export interface IssueLine extends Omit<LineRun, 'first'> {
  readonly found: boolean;
}

/** All columns, and whether the issue was reproduced. */
export interface Reproduction {
  readonly schema: 'wavetank.reproduce/1';
  readonly seed: string;
  readonly issue: string;
  /** The log in the issue, as runs of lines. */
  readonly issueLog: readonly IssueLine[];
  readonly columns: readonly ColumnResult[];
  /** Every column ended as it must, and the first one's log has the lines of the issue in order. */
  readonly reproduced: boolean;
  /** It was stopped before all columns had ended, so that nothing can be said. */
  readonly interrupted?: true;
  /** Deviations from the issue's lines and endings, one sentence each. */
  readonly differences: readonly string[];
}
