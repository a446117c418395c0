import { addCounters } from '../counters.ts';

/** The operation that counts the scripts of a run, and then the work on each. */
export const SCRIPT_COUNTS = 'script-counts';

/** In `notRun`, this line stands for a file that was not run at all. */
export const WHOLE_FILE = 0;

export type ScriptCounts = {
  /** Files that the run was given. */
  readonly given?: number;
  /** The same, if the user has named them. */
  readonly named?: number;
  /** Those that ran to their end. */
  readonly whole?: number;
  /** Those that the time, a hang or a crash cut short. */
  readonly inPart?: number;
  /** Those that did not reach their end because of a hang or a crash. */
  readonly endedByDefect?: number;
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
  /** The statements that were left out or failed unexpectedly: by file, by reason, and by line. */
  readonly notRun?: Readonly<
    Record<string, Readonly<Record<string, Readonly<Record<string, number>>>>>
  >;
};

/** The value of that operation. */
export type ScriptProgress = ScriptCounts & {
  /** The script whose earlier counts these replace; absent if they are added. */
  readonly script?: string;
  /** The first statement for whose lack a table is missing or incomplete, with its place. */
  readonly missing?: string;
  /** Why a file was not tested: it may hold data and was not read, or none of its queries ran. */
  readonly untested?: string;
  /** Present for a kept finding that can show without any statement exceeding its quota. */
  readonly isBreachOptional?: true;
};

/** The counts of all scripts of a run. */
export class ScriptTotals {
  isBreachOptional = false;
  private added: ScriptCounts = {};
  private readonly scripts = new Map<string, ScriptProgress>();

  add({ isBreachOptional, ...progress }: ScriptProgress): void {
    if (isBreachOptional) this.isBreachOptional = true;
    if (progress.script === undefined) this.added = addCounters([this.added, progress]);
    else this.scripts.set(progress.script, progress);
  }

  get counts(): ScriptCounts {
    const ofScripts = [...this.scripts.values()].map(
      ({ script, missing, untested, ...counts }) => counts,
    );
    return addCounters([this.added, ...ofScripts]);
  }

  get missing(): string | undefined {
    return [...this.scripts.values()].find(({ missing }) => missing !== undefined)?.missing;
  }

  get untested(): string | undefined {
    return [...this.scripts.values()].find(({ untested }) => untested !== undefined)?.untested;
  }
}
