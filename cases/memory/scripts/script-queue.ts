import type { Choices } from '../../shared/choices.ts';
import type { SqlScript } from './parse-script.ts';

/** The scripts of a run. */
export interface ScriptSet {
  readonly scripts: readonly SqlScript[];
  /** They end after this time, so that the search gets the rest; absent: they come first. */
  readonly limitUs?: number;
}

/** A script may come after others of up to this many times its length. */
const SPREAD = 4;

/**
 * Within a rank, short scripts tend to come first, because they reach more features in a short run.
 * The seed varies that order.
 */
export function inRunningOrder(scripts: readonly SqlScript[], choices: Choices): SqlScript[] {
  return scripts
    .map((script) => ({ script, cost: script.text.length * choices.between(100, 100 * SPREAD) }))
    .sort((a, b) => a.script.rank - b.script.rank || a.cost - b.cost)
    .map(({ script }) => script);
}
