/**
 * How soon `shrink` reaches its smallest run, and whether the scenario that `--keep` makes of it
 * fails without the results folder. `BASELINE` names the program of another release, which then
 * shrinks the same runs at the same time. Prints a line for each defect.
 */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from 'simple-statistics';
import { packageRoot } from '../../package-root.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { formatRunSize } from '../../reports/text/shrink-text.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { writeConfig, writePlan } from '../../runner/settings/write-yaml.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { MutantRecipe } from '../mutants/mutant-recipe.ts';
import type { Figures } from './figures.ts';
import { measureCommand } from './measured-command.ts';
import { needsNoFault, runsOf, sampledRecipes } from './shrinking-sample.ts';

const DEFECTS = 20;
/** A budget is wall time, so it is long enough for a busy machine, and CPU time is measured. */
const SHRINK = ['shrink', '--budget=4m', '--jobs=1', '--json'];
/** What a soak allows for one failure. */
const SOAK_BUDGET_SECONDS = 60;
const CONFIG = 'harness.config.yaml';
const OWN_CASE = 'tickets.mjs';

interface Shrunk {
  /** The part of its CPU time, by the wall clock, until the last smaller run; all without one. */
  readonly seconds: number;
  /** Of the whole command, which then verifies that nothing more can be removed, and explains. */
  readonly cpuSeconds: number;
  /** Absent if it gave no result. */
  readonly report: ShrinkReport | undefined;
}

export async function shrinkingCost(program: string): Promise<Figures> {
  const { BASELINE } = process.env;
  const programs = BASELINE === undefined ? [program] : [program, BASELINE];
  const results: { recipe: MutantRecipe; shrunk: Shrunk[]; returns: boolean }[] = [];
  for (const recipe of sampledRecipes()) {
    if (results.length === DEFECTS) break;
    const folders = programs.map(newProject);
    const each = <Result>(step: (program: string, folder: string) => Promise<Result>) =>
      Promise.all(programs.map((one, at) => step(one, folders[at] as string)));
    const failed = await each((one, folder) => saveFailure(one, folder, recipe));
    if (failed.every(Boolean)) {
      const shrunk = await each((one, folder) => shrink(one, folder, one === program));
      const returns = await failsInClone(program, folders[0] as string);
      results.push({ recipe, shrunk, returns });
      console.error(recipe.bugs[0], shrunk.map(describe).join(' against '), `kept: ${returns}`);
    } else console.error(recipe.bugs[0], 'is left out: one of the programs does not fail');
    for (const folder of folders) rmSync(folder, { recursive: true });
  }
  const calm = results.filter(({ recipe }) => needsNoFault(recipe));
  const figures = programs.flatMap((_, at) => {
    const name = at === 0 ? '' : 'baseline: ';
    const all = results.map(({ shrunk }) => shrunk[at] as Shrunk);
    const faultless = calm
      .map(({ shrunk }) => shrunk[at] as Shrunk)
      .filter(({ report, seconds }) => report?.after.faults === 0 && seconds < SOAK_BUDGET_SECONDS);
    return [
      [`${name}median CPU seconds to the smallest run`, median(all.map((one) => one.seconds))],
      [`${name}median CPU seconds of the command`, median(all.map((one) => one.cpuSeconds))],
      [`${name}without a fault within a soak's budget`, faultless.length],
    ];
  });
  return {
    defects: results.length,
    'need no fault': calm.length,
    ...Object.fromEntries(figures),
    'kept scenarios that fail': results.filter(({ returns }) => returns).length,
    "kept scenarios of a user's case that fail": Number(await keepsOwnCase(program)),
  };
}

/** A folder in which a case file can import Wavetank. */
function newProject(): string {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(packageRoot(), join(folder, 'node_modules', 'wavetank'), 'junction');
  cpSync(join(packageRoot(), 'examples', OWN_CASE), join(folder, OWN_CASE));
  return folder;
}

async function saveFailure(program: string, folder: string, recipe: MutantRecipe) {
  for (const options of runsOf(recipe)) {
    writeFileSync(join(folder, 'run.yaml'), writeConfig(options));
    if (options.plan) writeFileSync(join(folder, 'plan.yaml'), writePlan(options.plan));
    const args = ['run', '--config=run.yaml', ...(options.plan ? ['--plan=plan.yaml'] : [])];
    if ((await measureCommand(program, args, folder)).exitCode === EXIT.invalid) return true;
  }
  return false;
}

async function shrink(program: string, folder: string, keeps: boolean): Promise<Shrunk> {
  const startMs = performance.now();
  let smallerAt: number | undefined;
  const args = keeps ? [...SHRINK, '--keep'] : SHRINK;
  const { stdout, cpuSeconds } = await measureCommand(program, args, folder, (text, seconds) => {
    if (/ s {2}fails with/.test(text)) smallerAt = seconds;
  });
  const wallSeconds = (performance.now() - startMs) / 1000;
  const seconds = (cpuSeconds * (smallerAt ?? wallSeconds)) / wallSeconds;
  return { seconds, cpuSeconds, report: stdout === '' ? undefined : JSON.parse(stdout) };
}

/** Whether the kept scenario fails the same check in a project that has only the configuration. */
async function failsInClone(program: string, folder: string): Promise<boolean> {
  if (!existsSync(join(folder, CONFIG))) return false;
  const clone = newProject();
  cpSync(join(folder, CONFIG), join(clone, CONFIG));
  const { scenarios = [] } = parseConfig(CONFIG, readFileSync(join(clone, CONFIG), 'utf8'));
  const { name, kept } = scenarios.find((one) => one.kept) ?? {};
  const { stdout } = await measureCommand(program, ['run', `--scenario=${name}`, '--json'], clone);
  rmSync(clone, { recursive: true });
  const { verdict, violations = [] }: Partial<RunSummary> = JSON.parse(stdout || '{}');
  return verdict === 'invalid' && violations.some(({ check }) => check === kept?.failure);
}

async function keepsOwnCase(program: string): Promise<boolean> {
  const folder = newProject();
  const flags = ['--seed=1', '--run-time=2s', '--nemesis=mix', '--bug=txn.staleForUpdateTs'];
  await measureCommand(program, ['run', `./${OWN_CASE}`, ...flags], folder);
  console.error(OWN_CASE, describe(await shrink(program, folder, true)));
  const returns = await failsInClone(program, folder);
  rmSync(folder, { recursive: true });
  return returns;
}

function describe({ seconds, cpuSeconds, report }: Shrunk): string {
  const size = report ? `${formatRunSize(report.after)}; ${report.ending}` : 'no result';
  return `${seconds.toFixed(1)} of ${cpuSeconds.toFixed(1)} CPU s (${size})`;
}
