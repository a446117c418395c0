/**
 * How a statement that went over a memory limit ended: with an answer, by an error that says so
 * (8175, 8176), by the server's choice, by a panic that the session survived as error 1105, or with
 * the whole server.
 */
export type Ending = 'answered' | 'cancelled' | 'killed' | 'panicked' | 'crashed';

/** One incident, as a person is told of it. */
export interface Incident {
  /** As the log has it; empty where a line has none. */
  readonly time: string;
  /** Server, where a collector of logs names it; else empty. */
  readonly node: string;
  /** Digest of the statement; empty for incidents of the server, and where the log has no SQL. */
  readonly digest: string;
  /**
   * `failed`: by an error that does not speak of memory. `unknown`: the end is not in the log.
   * `alarm` and `restarted` are of the server, not of a statement.
   */
  readonly ending: Ending | 'failed' | 'unknown' | 'alarm' | 'restarted';
  /** One-line summary. */
  readonly title: string;
  /** Label and text of each line. */
  readonly story: readonly (readonly [label: string, text: string])[];
}

/** Incidents of all statements with the same digest. */
export interface IncidentsOfStatement {
  /** As in INFORMATION_SCHEMA; empty where the log has no text of the statement. */
  readonly digest: string;
  /** Text of one of them. */
  readonly sql: string;
  /** Number of incidents with this digest. */
  readonly count: number;
  /** The highest peak memory among them, in bytes; 0 if the log does not say. */
  readonly most: number;
  /** Number of each ending. */
  readonly endings: Readonly<Partial<Record<Incident['ending'], number>>>;
}

/** A log that was read. */
export interface LogExtent {
  /** Name of the log file. */
  readonly file: string;
  /** Its first timestamp. */
  readonly from: string;
  /** Its last timestamp. */
  readonly to: string;
  /** Number of lines that could not be read. */
  readonly unread: number;
  /** The first of these lines. */
  readonly firstUnread: string;
}

/** Everything that `explain` finds: one JSON value. */
export interface Explanation {
  /** Name and version of this format. */
  readonly schema: 'wavetank.incidents/1';
  /** In order of time. */
  readonly incidents: readonly Incident[];
  /** Number of further incidents, which are only counted. */
  readonly untold: number;
  /** The most frequent first. */
  readonly statements: readonly IncidentsOfStatement[];
  /** The log files that were read. */
  readonly logs: readonly LogExtent[];
}
