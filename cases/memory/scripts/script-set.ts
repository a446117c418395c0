import type { SqlScript } from './parse-script.ts';

/** The scripts of a run. */
export interface ScriptSet {
  readonly scripts: readonly SqlScript[];
  /** They end after this time, so that the search gets the rest; absent: they come first. */
  readonly limitUs?: number;
}
