import type { MutantSeedRun, SeedTask } from './worker.ts';

/** The result of a soak with one mutant. */
export type MutantOutcome =
  /** A seed was invalid or crashed. */
  | { readonly kind: 'found'; readonly seed: number; readonly cause: string }
  /** A seed behaved differently, or did not end, but none failed within the budget. */
  | { readonly kind: 'missed'; readonly cause: string }
  /** Every seed behaved as it does without the mutant. */
  | { readonly kind: 'unchanged' };

/** Undefined if the seed did not end. */
type Run = (task: SeedTask) => Promise<MutantSeedRun | undefined>;

/**
 * A soak of one commit within a CPU budget, for one mutant after another. The seeds run once
 * without a mutant. A seed in which a mutant would have made no difference need not run again.
 */
export class MutantSoak {
  private constructor(
    private readonly run: Run,
    private readonly count: number,
    private readonly cpuSeconds: number,
    /** The runs without a mutant, from seed 1. */
    private readonly controls: readonly MutantSeedRun[],
  ) {}

  /**
   * @param count the number of mutants in the program
   * @param seeds how many fit into the budget; measured if absent
   */
  static async start(run: Run, count: number, cpuSeconds: number, seeds?: number) {
    const controls: MutantSeedRun[] = [];
    let spent = 0;
    while (seeds === undefined ? spent < cpuSeconds : controls.length < seeds) {
      const seed = controls.length + 1;
      const control = await run({ seed, count });
      if (control === undefined) throw new Error(`seed ${seed} does not end without a mutant`);
      controls.push(control);
      spent += control.cpuSeconds;
    }
    return new MutantSoak(run, count, Math.max(cpuSeconds, spent), controls);
  }

  get seeds(): number {
    return this.controls.length;
  }

  /** Seeds that are not valid without a mutant. They prove nothing, so they are skipped. */
  get falseAlarms(): number[] {
    return this.controls.flatMap(({ verdict }, at) => (verdict === 'valid' ? [] : [at + 1]));
  }

  async outcomeOf(mutant: number): Promise<MutantOutcome> {
    const { count } = this;
    let changed = 0;
    let spent = 0;
    for (const [at, control] of this.controls.entries()) {
      if (control.verdict !== 'valid' || !control.infections.includes(mutant)) continue;
      const seed = at + 1;
      const run = await this.run({ seed, count, mutant });
      if (run === undefined) return { kind: 'missed', cause: `seed ${seed} does not end` };
      if (run.verdict === 'invalid' || run.verdict === 'crashed') {
        await this.confirmControl(seed, control);
        return { kind: 'found', seed, cause: `${run.verdict}: ${run.cause}` };
      }
      if (run.behaviour !== control.behaviour || run.verdict !== 'valid') changed++;
      // A mutant that slows the runs down leaves time for fewer seeds.
      spent += run.cpuSeconds;
      if (spent > this.cpuSeconds && changed > 0) break;
    }
    if (changed === 0) return { kind: 'unchanged' };
    return { kind: 'missed', cause: `changes ${changed} of ${this.seeds} seeds` };
  }

  /** The process has run other mutants, so it must show that they left nothing behind. */
  private async confirmControl(seed: number, { behaviour }: MutantSeedRun): Promise<void> {
    const again = await this.run({ seed, count: this.count });
    if (again?.behaviour !== behaviour) {
      throw new Error(`seed ${seed} has changed without a mutant: run the command again`);
    }
  }
}
