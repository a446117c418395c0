import { existsSync, readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { isCodeFile } from '../../runner/settings/case-name.ts';
import { replaceFile } from '../../runner/store/replace-file.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';
import type { SoakPlan } from './soak-folder.ts';

/** Files of a run in which its case and its nemeses are named. */
const NAMING = [FILES.run, FILES.report, FILES.html, FILES.junit];

/**
 * The plan of a soak names its own cases and nemeses from the folder of their project, which is
 * another one on each machine.
 */
export function fromProject(plan: SoakPlan, project: string): SoakPlan {
  return withFiles(plan, (file) => relative(project, file));
}

/** The plan with whole paths. */
export function inProject(plan: SoakPlan, project: string): SoakPlan {
  return withFiles(plan, (file) => resolve(project, file));
}

/** The first thing in which a plan differs from another: `case is "bank", not "ledger"`. */
export function differenceOf(plan: SoakPlan, other: SoakPlan): string | undefined {
  const was: Readonly<Record<string, unknown>> = { ...plan, ...plan.swarm };
  const now: Readonly<Record<string, unknown>> = { ...other, ...other.swarm };
  const differs = Object.keys(now).find(
    (key) => key !== 'swarm' && JSON.stringify(was[key]) !== JSON.stringify(now[key]),
  );
  if (differs === undefined) return undefined;
  return `${differs} is ${JSON.stringify(was[differs])}, not ${JSON.stringify(now[differs])}`;
}

/** The files of a plan, in an order that is the same on each machine. */
export function filesOf({ case: name, swarm }: SoakPlan): string[] {
  return [name, ...(swarm.pins.nemeses ?? [])].filter(isCodeFile);
}

/** A result of another machine, which names the files of the plan as they are called here. */
export function adopt<Result>(result: Result, there: SoakPlan, here: SoakPlan): Result {
  return JSON.parse(renamed(JSON.stringify(result), there, here)) as Result;
}

/** Has runs of another machine name the files of this one, so that they can be repeated here. */
export function adoptRuns(runs: readonly string[], there: SoakPlan, here: SoakPlan): void {
  for (const run of runs) {
    for (const name of NAMING) {
      const path = new RunFolder(run).file(name);
      const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
      const changed = renamed(text, there, here);
      if (changed !== text) replaceFile(path, changed);
    }
  }
}

function renamed(text: string, there: SoakPlan, here: SoakPlan): string {
  const names = filesOf(here);
  return filesOf(there).reduce((all, file, i) => all.replaceAll(file, names[i] ?? file), text);
}

function withFiles(plan: SoakPlan, rename: (file: string) => string): SoakPlan {
  const name = (each: string): string => (isCodeFile(each) ? rename(each) : each);
  const { pins } = plan.swarm;
  const nemeses = pins.nemeses?.map(name);
  const swarm = { ...plan.swarm, pins: nemeses === undefined ? pins : { ...pins, nemeses } };
  return { ...plan, case: name(plan.case), swarm };
}
