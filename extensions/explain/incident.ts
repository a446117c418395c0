import type { UnreadableFile } from '../../commands/shared/each-file.ts';
import type { FindingKind } from '../../rules/identity.ts';

/**
 * How a statement that exceeded a memory limit ended: with a result, with error 8175, as the victim
 * of the server limit, with a recovered panic (error 1105), or with a crash of the server.
 */
export type IncidentEnding = 'answered' | 'cancelled' | 'killed' | 'panicked' | 'crashed';

/** One incident, as it is printed. */
export interface Incident {
  /** As in the log; empty if the line has no time. */
  readonly time: string;
  /** The server, if a log collector names it; otherwise empty. */
  readonly node: string;
  /** Digest of the statement; empty for incidents of the server, and where the log has no SQL. */
  readonly digest: string;
  /**
   * `answered`: no error was logged. `failed`: with an error that is not a cancellation. `hung`:
   * still running after it was stopped. `unknown`: the end is not in the log. `alarm` and
   * `restarted` are events of the server.
   */
  readonly ending: IncidentEnding | 'failed' | 'hung' | 'unknown' | 'alarm' | 'restarted';
  /** The worst of its `findings`; absent if it has none. */
  readonly signature?: string;
  /** One-line summary. */
  readonly title: string;
  /** Label and text of each line. */
  readonly story: readonly (readonly [label: string, text: string])[];
}

/** The incidents with one signature of the quota contract. */
export interface LoggedFinding {
  /** As in the findings of a run: its kind, then the top TiDB frame or the symptom. */
  readonly signature: string;
  /** How bad it is, from `dead server` to `worker panic`. */
  readonly kind: FindingKind;
  /** Number of incidents with this signature. */
  readonly count: number;
  /** The most detailed of them. */
  readonly example: Incident;
  /** The stack of its panic; empty if the log has none. */
  readonly stack: string;
}

/** Incidents of all statements with the same digest. */
export interface IncidentsOfStatement {
  /** As in INFORMATION_SCHEMA; empty if the log has no text of the statement. */
  readonly digest: string;
  /** Text of one of them. */
  readonly sql: string;
  /** Number of incidents with this digest. */
  readonly count: number;
  /** The highest peak memory among them, in bytes; 0 if the log has none. */
  readonly most: number;
  /** Number of each ending. */
  readonly endings: Readonly<Partial<Record<Incident['ending'], number>>>;
}

/** A log that was read. */
export interface LogExtent {
  /** Name of the log file. */
  readonly file: string;
  /** The program that wrote it, such as `TiDB` or `Dumpling`; empty if no entry shows that. */
  readonly writer: string;
  /** Its first timestamp. */
  readonly from: string;
  /** Its last timestamp. */
  readonly to: string;
  /** Number of lines that could not be read. */
  readonly unread: number;
  /** The first of these lines. */
  readonly firstUnread: string;
  /** A summary, if the file is a slow-query log. Such a log does not record quota errors. */
  readonly slowQueries?: string;
}

/** Similar lines that mention memory or a panic, and have no known meaning. */
export interface UnrecognizedLines {
  /** Time of the first; empty if it has none. */
  readonly time: string;
  /** Server of the first, if a log collector names it; otherwise empty. */
  readonly node: string;
  /** Text of the first. */
  readonly text: string;
  /** Number of lines. */
  readonly count: number;
}

/** The output of `explain --json`. */
export interface Explanation {
  /** Name and version of this format. */
  readonly schema: 'wavetank.incidents/1';
  /** Crashes, panics and hangs, the worst first. They include the `untold` incidents. */
  readonly findings: readonly LoggedFinding[];
  /** In order of time. */
  readonly incidents: readonly Incident[];
  /** Number of further incidents, which are only counted. */
  readonly untold: number;
  /** The most frequent first. */
  readonly statements: readonly IncidentsOfStatement[];
  /** Lines about memory or a panic that were not understood. They may hide an incident. */
  readonly unrecognized: readonly UnrecognizedLines[];
  /** The files that were read. */
  readonly logs: readonly LogExtent[];
  /** The other files, each with its `file` and `problem`. */
  readonly unreadable: readonly UnreadableFile[];
}
