import type { SqlScript } from './parse-script.ts';
import type { ScriptJob } from './script-session.ts';

/** The scripts of a run. */
export interface ScriptSet {
  readonly scripts: readonly SqlScript[];
  /**
   * Only for the scripts of TiDB's checkout, which nobody has named: they end after this time, so
   * that the search gets the rest.
   */
  readonly limitUs?: number;
  /** Whether they are a user's files, whose values only the script of a finding may show. */
  readonly redacts?: boolean;
  /** Repeats a kept finding, after which the run ends. Only real servers have such findings. */
  runInstead?(job: ScriptJob): Promise<void>;
}
