import { LineCounts } from '../../../checker/contract/line-counts.ts';
import type { ScriptCounts } from '../../../checker/contract/script-counts.ts';
import type { Choices } from '../../shared/choices.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import type { SqlScript } from './parse-script.ts';
import { ScriptRun, type ScriptSite } from './script-run.ts';

export interface ScriptJob extends ScriptSite {
  count(counts: ScriptCounts): void;
  /** Called after each script, to restart a server that is damaged or has failed before it. */
  recover(hasFailed: boolean): Promise<void>;
}

/** The scripts that no job has begun. */
export class ScriptQueue {
  private readonly due: SqlScript[] = [];
  private isCounted = false;
  /** How many of their statements have run each changed line. */
  private readonly lineCounts = new LineCounts();

  get isEmpty(): boolean {
    return this.due.length === 0;
  }

  add(scripts: readonly SqlScript[], choices: Choices): void {
    this.due.push(...inRunningOrder(scripts, choices));
  }

  async runOn(job: ScriptJob): Promise<void> {
    if (!this.isCounted) job.count({ given: this.due.length });
    this.isCounted = true;
    while (!this.isEmpty && !job.isOver()) {
      const script = new ScriptRun(this.due.shift() as SqlScript, job, this.lineCounts);
      const counts = await script.run().catch(ignoreFailure);
      job.count(counts ?? { inPart: 1 });
      await job.recover(counts === undefined);
    }
  }
}

/** A script may come after others of up to this many times its length. */
const SPREAD = 4;

/**
 * Within a rank, short scripts tend to come first, because they reach more features in a short run.
 * The seed varies that order.
 */
function inRunningOrder(scripts: readonly SqlScript[], choices: Choices): SqlScript[] {
  return scripts
    .map((script) => ({ script, cost: script.text.length * choices.between(100, 100 * SPREAD) }))
    .sort((a, b) => a.script.rank - b.script.rank || a.cost - b.cost)
    .map(({ script }) => script);
}
