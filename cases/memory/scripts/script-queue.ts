import { LineCounts } from '../../../checker/contract/line-counts.ts';
import type { ScriptProgress } from '../../../checker/contract/script-counts.ts';
import type { Choices } from '../../shared/choices.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import { FrequentDefects } from './frequent-defects.ts';
import type { SqlScript } from './parse-script.ts';
import { ScriptRun } from './script-run.ts';
import type { ScriptJob } from './script-session.ts';
import type { ScriptSet } from './script-set.ts';

/** So often is a user's script begun again at once, after it has lost its connection. */
const RETRIES = 3;

/** The scripts that no job has begun. */
export class ScriptQueue {
  private all: readonly SqlScript[] = [];
  private isNamed = false;
  private readonly due: SqlScript[] = [];
  /** The pass through each script that the result describes. */
  private readonly best = new Map<SqlScript, ScriptProgress>();
  private readonly retries = new Map<SqlScript, number>();
  private isCounted = false;
  private readonly known = { lineCounts: new LineCounts(), defects: new FrequentDefects() };

  get isEmpty(): boolean {
    return this.due.length === 0;
  }

  add({ scripts, limitUs }: ScriptSet, choices: Choices): void {
    this.all = inRunningOrder(scripts, choices);
    this.isNamed = limitUs === undefined;
    this.known.defects.maySpare = !this.isNamed;
    this.repeat();
  }

  /** Makes all scripts due again. They then meet other quotas, and other faults. */
  repeat(): void {
    if (this.isEmpty) for (const script of this.all) this.due.push(script);
  }

  async runOn(job: ScriptJob): Promise<void> {
    const given = this.all.reduce((sum, { files }) => sum + files.length, 0);
    if (!this.isCounted) job.count({ given, ...(this.isNamed && { named: given }) });
    this.isCounted = true;
    while (!this.isEmpty && !job.isOver()) {
      const script = this.due.shift() as SqlScript;
      const run = new ScriptRun(script, job, this.known);
      const progress = await run.run().catch(ignoreFailure);
      this.count(job, script, progress ?? { inPart: 1 });
      const retries = (this.retries.get(script) ?? 0) + Number(run.isDisturbed);
      this.retries.set(script, retries);
      const mayRetry = progress === undefined || (run.isDisturbed && retries <= RETRIES);
      if (this.isNamed && mayRetry) this.due.push(script);
      await job.recover(progress === undefined || run.isDisturbed);
    }
  }

  private count(job: ScriptJob, script: SqlScript, progress: ScriptProgress): void {
    const { executions = 0, ...ofPass } = progress;
    job.count({ executions });
    const best = this.best.get(script);
    if (best !== undefined && !isBetter(progress, best)) return;
    this.best.set(script, progress);
    job.count({ ...ofPass, script: script.files[0]?.name ?? '' });
  }
}

/** A fault or the end of the run can spoil one pass, which then says little about the script. */
function isBetter(pass: ScriptProgress, other: ScriptProgress): boolean {
  const [whole = 0, otherWhole = 0] = [pass.whole, other.whole];
  if (whole !== otherWhole) return whole > otherWhole;
  if (pass.inPart === 1) return (pass.statements ?? 0) > (other.statements ?? 0);
  return (pass.failing ?? 0) < (other.failing ?? 0);
}

/** A script may come after others of up to this many times its length. */
const SPREAD = 4;

/**
 * What the length of a script counts for, by its rank. If the ranks followed each other, the long
 * scripts of one rank would take all the time.
 */
const WEIGHT_OF_RANK = [0, 1 / 16, 1 / 3, 1];

/**
 * Short scripts tend to come first, because they reach more features in a short run. The seed
 * varies that order.
 */
export function inRunningOrder(scripts: readonly SqlScript[], choices: Choices): SqlScript[] {
  return scripts
    .map((script) => ({ script, cost: lengthOf(script) * choices.between(100, 100 * SPREAD) }))
    .map((one) => ({ ...one, weighted: one.cost * (WEIGHT_OF_RANK[one.script.rank] ?? 1) }))
    .sort((a, b) => a.weighted - b.weighted || a.cost - b.cost)
    .map(({ script }) => script);
}

/** A statement that is left out counts too, or the scripts with the least to run would come first. */
const LEFT_OUT_LENGTH = 100;

function lengthOf({ files }: SqlScript): number {
  const steps = files.flatMap((file) => file.steps);
  return steps.reduce((sum, step) => sum + ('sql' in step ? step.sql.length : LEFT_OUT_LENGTH), 0);
}
