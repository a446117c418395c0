import type { SqlScript } from './parse-script.ts';

/** The scripts of a run. */
export interface ScriptSet {
  readonly scripts: readonly SqlScript[];
  /**
   * Only for the scripts of TiDB's checkout, which nobody has named: they end after this time, so
   * that the search gets the rest.
   */
  readonly limitUs?: number;
}
