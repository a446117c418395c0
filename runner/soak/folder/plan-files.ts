import { relative, resolve } from 'node:path';
import { isCodeFile } from '../../settings/case-name.ts';
import type { Renames } from './relocate-run.ts';
import type { SoakPlan } from './soak-record.ts';

/**
 * Makes the paths of the user's cases and nemeses relative to the project folder, which differs
 * between machines.
 */
export function fromProject(plan: SoakPlan, project: string): SoakPlan {
  return withFiles(plan, (file) => relative(project, file));
}

/** The plan with absolute paths. */
export function inProject(plan: SoakPlan, project: string): SoakPlan {
  return withFiles(plan, (file) => resolve(project, file));
}

/** The first difference between two plans: `case is "bank", not "ledger"`. */
export function differenceOf(plan: SoakPlan, other: SoakPlan): string | undefined {
  const [own = [], others = []] = [plan.scenarios, other.scenarios];
  const names = new Set([...own, ...others].map(({ name }) => name));
  const textOf = (all: SoakPlan['scenarios'], name: string): string =>
    JSON.stringify(all?.find((one) => one.name === name));
  const changed = [...names].find((name) => textOf(own, name) !== textOf(others, name));
  if (changed !== undefined) return `scenario ${changed} differs`;
  const was: Readonly<Record<string, unknown>> = { ...plan, ...plan.swarm };
  const now: Readonly<Record<string, unknown>> = { ...other, ...other.swarm };
  const differs = Object.keys({ ...was, ...now }).find(
    (key) => key !== 'swarm' && JSON.stringify(was[key]) !== JSON.stringify(now[key]),
  );
  if (differs === undefined) return undefined;
  if (differs === 'scriptFiles') return 'scripts differ';
  return `${differs} is ${JSON.stringify(was[differs])}, not ${JSON.stringify(now[differs])}`;
}

/** The source files of a plan, in the same order on every machine. */
export function filesOf({ case: name, swarm, scenarios = [] }: SoakPlan): string[] {
  const plans = scenarios.flatMap(({ combinations }) => combinations.map(({ plan }) => plan));
  return [name, ...(swarm.pins.nemeses ?? []), ...plans.flatMap(filesOf)].filter(isCodeFile);
}

/** Maps the source files of a plan on another machine to their paths on this one. */
export function sourceRenames(there: SoakPlan, here: SoakPlan): Renames {
  const local = filesOf(here);
  return new Map(filesOf(there).map((file, i) => [file, local[i] ?? file]));
}

export function withFiles(plan: SoakPlan, rename: (file: string) => string): SoakPlan {
  const name = (each: string): string => (isCodeFile(each) ? rename(each) : each);
  const { pins } = plan.swarm;
  const nemeses = pins.nemeses?.map(name);
  const swarm = { ...plan.swarm, pins: nemeses === undefined ? pins : { ...pins, nemeses } };
  const scenarios = plan.scenarios?.map((scenario) => ({
    ...scenario,
    combinations: scenario.combinations.map((one) => ({
      ...one,
      plan: withFiles(one.plan, rename),
    })),
  }));
  return { ...plan, case: name(plan.case), swarm, ...(scenarios && { scenarios }) };
}
