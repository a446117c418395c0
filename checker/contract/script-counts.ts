/** The operation that counts the scripts of a run, and then the work on each. */
export const SCRIPT_COUNTS = 'script-counts';

export type ScriptCounts = {
  /** Scripts that the run was given. */
  readonly given?: number;
  /** Those that ran to their end. */
  readonly whole?: number;
  /** Those that the time, a hang or a crash cut short. */
  readonly inPart?: number;
  /** Statements that ran under pressure. */
  readonly statements?: number;
  /** Their executions under pressure. */
  readonly executions?: number;
  /** Statements whose result is not deterministic, and so was not compared. */
  readonly uncompared?: number;
  /** Statements that fail even with ample memory, as a script may intend. */
  readonly failing?: number;
  /** Statements and directives that were left out. */
  readonly unsupported?: number;
};
