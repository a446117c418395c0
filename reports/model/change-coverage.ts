/** Which lines of a change the build has executed, by Go's coverage. */
export interface ChangeCoverage {
  /** Number of changed lines of code that ran. A deletion counts as one line. */
  readonly ran: number;
  /** Number of those that did not. */
  readonly missed: number;
  /** The changed Go files, without tests. */
  readonly files: readonly ChangedFile[];
  /** Number of server processes that ended without their counters, and may have run more. */
  readonly lostProcesses: number;
}

/** One file of a change. */
export interface ChangedFile {
  /** From the root of the checkout. */
  readonly path: string;
  /** Whether the build counts its statements. A file with only declarations has none. */
  readonly isInstrumented: boolean;
  /** The numbers of its changed lines that ran. */
  readonly ran: readonly number[];
  /** The numbers of those that did not. */
  readonly missed: readonly number[];
}

/** A line of a unified diff. */
export interface DiffLine {
  /** With its sign; a hunk's heading begins with `@@`. */
  readonly text: string;
  /** In the new file. A deleted line has the number of the line that follows it. */
  readonly number: number;
  /** Absent unless it is a changed line of code. */
  readonly mark?: 'ran' | 'missed';
}

/** The diff of one file, with its coverage. */
export interface MarkedDiff {
  readonly path: string;
  readonly lines: readonly DiffLine[];
}
