import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'shell-quote';
import { SECOND_US } from '../../../base/time-units.ts';
import type { Rng } from '../../../cluster/sim/rng.ts';
import { entryLines } from '../../../reports/wording/expected.ts';
import { replayCommand } from '../../../runner/settings/replay-command.ts';
import { writePlan } from '../../../runner/settings/write-yaml.ts';
import { SOAK_FILES } from '../../../runner/soak/folder/soak-folder.ts';
import type { SoakReport } from '../../../runner/soak/summary/soak-report.ts';
import { type CommandExit, programIn } from '../../../testing/commands/in-process.ts';
import { type MutantRecipe, optionsOf } from '../../mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../mutants/mutant-recipes.ts';

/** Longer recipes would take most of the time, and add no other kind of result. */
const LONGEST_RECIPE_US = 10 * SECOND_US;
const RECIPES = MUTANT_RECIPES.filter(
  ({ settings: { runTimeUs = Infinity } }) => runTimeUs <= LONGEST_RECIPE_US,
);

/** Most recipes are unpaced, and stop at their violation. An accepted one would go on for long. */
const TRANSFERS_PER_SECOND = 30;

const MOST_DEFECTS = 3;
const CONFIG = 'accepted.yaml';
const PLAN = 'plan.yaml';

/** The result of a soak, and what it has printed. */
export interface SoakOfNight {
  readonly report: SoakReport;
  readonly text: string;
  /** Equal for soaks that differ only in their accepted entries. */
  readonly input: string;
}

/** A folder in which the same soak runs every night, on a database that gets more defects. */
export class Project {
  readonly defects: string[];
  readonly soaks: SoakOfNight[] = [];
  hasAccepted = false;
  private readonly recipe: MutantRecipe;
  private seed: string;
  private night = 0;

  constructor(
    readonly program: string,
    readonly folder: string,
    readonly random: Rng,
  ) {
    this.recipe = this.oneOf(RECIPES);
    this.defects = [...this.recipe.bugs];
    [this.seed] = this.recipe.seeds;
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, CONFIG), '');
    writeFileSync(join(folder, PLAN), writePlan({ faults: this.recipe.faults ?? [] }));
  }

  chance(percent: number): boolean {
    return this.random.nextInt(100) < percent;
  }

  /** Adds a defect, accepts entries that the last night has offered, or changes the seed. */
  nextNight(): void {
    const { defects, recipe } = this;
    this.night++;
    if (defects.length === 1 || (defects.length < MOST_DEFECTS && this.chance(35))) {
      // These need no fault, so they are likely to act under the load of any recipe.
      const others = RECIPES.filter(
        (one) => one.case === recipe.case && !one.faults && !defects.includes(one.bugs[0]),
      );
      const rest = RECIPES.filter(({ bugs: [bug] }) => !defects.includes(bug));
      defects.push(this.oneOf(others.length > 0 && this.chance(80) ? others : rest).bugs[0]);
    }
    const offered = this.soaks.at(-1)?.report.failures.flatMap((one) => one.acceptable ?? []);
    const accepted = (offered ?? []).filter(() => this.chance(50));
    if (accepted.length > 0) {
      appendFileSync(join(this.folder, CONFIG), `${entryLines(accepted).join('\n')}\n`);
      this.hasAccepted = true;
    }
    if (this.chance(35)) this.seed = `${1 + this.random.nextInt(1_000_000)}`;
  }

  /** The case and the flags of tonight's run. */
  arguments(): string[] {
    const { recipe, seed, defects } = this;
    // A soak takes no shorter run time.
    const runTimeUs = Math.max(SECOND_US, recipe.settings.runTimeUs ?? 0);
    const settings = { transfersPerSecond: TRANSFERS_PER_SECOND, ...recipe.settings, runTimeUs };
    const options = optionsOf({ ...recipe, settings }, seed, defects);
    const words = parse(replayCommand(options, join(this.folder, PLAN))).map(String);
    const own = words.slice(words.indexOf('run') + 1);
    const plain = [...own.filter((word) => word !== '--no-config'), `--config=${CONFIG}`];
    if (options.plan === undefined) return plain;
    return [...plain.filter((word) => !/^--(nemesis|plan)=/.test(word)), `--plan=${PLAN}`];
  }

  async soak(name: string): Promise<SoakOfNight> {
    const given = this.arguments().map((word) => word.replace(/^--seed=/, '--seeds='));
    const folder = join('store', 'soak', name);
    const flags = [`--folder=${folder}`, '--jobs=1', '--no-shrink', '--keep-passing', '--quiet'];
    const { stdout: text, stderr, exitCode } = await this.wavetank('soak', ...given, ...flags);
    if (exitCode === 2) throw new Error(`${given.join(' ')}: ${stderr}`);
    const report: SoakReport = JSON.parse(
      readFileSync(join(this.folder, folder, SOAK_FILES.summary), 'utf8'),
    );
    const soak = { report, text, input: given.join(' ') };
    this.soaks.push(soak);
    return soak;
  }

  /** Runs a command as a step of tonight's run of CI. */
  wavetank(...args: readonly string[]): Promise<CommandExit> {
    Object.assign(process.env, { CI_PIPELINE_ID: `${this.night}` });
    return programIn(this.folder, this.program, args);
  }

  async json<Output>(...args: readonly string[]): Promise<Output> {
    const { stdout, stderr } = await this.wavetank(...args, '--json');
    if (stdout === '') throw new Error(`${args.join(' ')}: ${stderr}`);
    return JSON.parse(stdout) as Output;
  }

  private oneOf<Item>(items: readonly Item[]): Item {
    return items[this.random.nextInt(items.length)] as Item;
  }
}
