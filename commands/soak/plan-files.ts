import { relative, resolve } from 'node:path';
import { isCodeFile } from '../../runner/settings/case-name.ts';
import type { Renames } from './relocate-run.ts';
import type { SoakPlan } from './soak-folder.ts';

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

/** Maps the source files of a plan on another machine to their paths on this one. */
export function sourceRenames(there: SoakPlan, here: SoakPlan): Renames {
  const local = filesOf(here);
  return new Map(filesOf(there).map((file, i) => [file, local[i] ?? file]));
}

function withFiles(plan: SoakPlan, rename: (file: string) => string): SoakPlan {
  const name = (each: string): string => (isCodeFile(each) ? rename(each) : each);
  const { pins } = plan.swarm;
  const nemeses = pins.nemeses?.map(name);
  const swarm = { ...plan.swarm, pins: nemeses === undefined ? pins : { ...pins, nemeses } };
  return { ...plan, case: name(plan.case), swarm };
}
