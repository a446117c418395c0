import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../runner/store/claim/own-files.ts';
import type { Checkout } from './checkout.ts';
import { type MutantOutcome, MutantSoak } from './mutant-soak.ts';
import type { Mutant } from './mutants.ts';
import { MutantSeedRunner } from './seed-runner.ts';

interface Saved {
  /** The number of seeds that fit into the CPU budget. */
  seeds?: number;
  /** By the mutant's name. */
  readonly outcomes: Record<string, MutantOutcome>;
}

export interface Budget {
  readonly sample: string;
  readonly cpuSeconds: number;
}

/** The outcomes of a sample on one commit. Each is saved, so an interrupted measurement resumes. */
export class CommitResults {
  private readonly name: string;
  private readonly file: string;
  private readonly saved: Saved;
  private runner: MutantSeedRunner | undefined = undefined;
  private soak: MutantSoak | undefined = undefined;

  constructor(
    readonly checkout: Checkout,
    private readonly mutants: readonly Mutant[],
    private readonly budget: Budget,
    private readonly say: (text: string) => void,
  ) {
    this.name = `sample-${encodeURIComponent(budget.sample)}-${budget.cpuSeconds}s`;
    this.file = join(checkout.folder, `${this.name}.json`);
    this.saved = existsSync(this.file)
      ? JSON.parse(readFileSync(this.file, 'utf8'))
      : { outcomes: {} };
  }

  get seeds(): number {
    return this.saved.seeds ?? 0;
  }

  async outcomeOf(name: string): Promise<MutantOutcome> {
    const known = this.saved.outcomes[name];
    if (known !== undefined) return known;
    this.soak ??= await this.startSoak();
    const outcome = await this.soak.outcomeOf(this.mutants.findIndex((one) => one.name === name));
    this.saved.outcomes[name] = outcome;
    replaceFile(this.file, JSON.stringify(this.saved, null, 1));
    return outcome;
  }

  close(): void {
    this.runner?.close();
  }

  private async startSoak(): Promise<MutantSoak> {
    const { checkout, mutants, saved } = this;
    const { cpuSeconds } = this.budget;
    this.say(`${checkout.commit}: running the seeds without a mutant`);
    const runner = new MutantSeedRunner(
      await checkout.compile(mutants, this.name),
      1000 * cpuSeconds,
    );
    this.runner = runner;
    const run = runner.run.bind(runner);
    const soak = await MutantSoak.start(run, mutants.length, cpuSeconds, saved.seeds);
    saved.seeds = soak.seeds;
    for (const seed of soak.falseAlarms) this.say(`seed ${seed} is not valid without a mutant`);
    return soak;
  }
}
