/** Asks for settings in each place where a user can write them, and returns the runs that follow. */

import { writeFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { UsageError } from '../../base/usage-error.ts';
import { planSoak } from '../../commands/soak/plan-soak.ts';
import type { SoakFlags } from '../../commands/soak/soak-options.ts';
import { readRequest } from '../../library/read-request.ts';
import { camelCased } from '../../runner/request/parse-flags.ts';
import { resolve } from '../../runner/request/resolve.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { printed, shownSettings } from '../../runner/settings/replay-command.ts';
import { expandList, rowOf, type SettingName } from '../../runner/settings/settings.ts';
import { type OptionsOnServers, optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { entriesOf } from '../../runner/soak/scenarios/planned.ts';

/** From the weakest to the strongest. A program that uses the library has no flags. */
export const PLACES = ['top', 'scenario', 'matrix', 'flag', 'library'] as const;

export type Place = (typeof PLACES)[number];

export interface Named {
  readonly name: SettingName;
  readonly value: string;
  readonly place: Place;
}

export interface Request {
  readonly case: string;
  readonly named: readonly Named[];
}

export interface Granted {
  readonly runs: readonly RunOptions[];
  readonly leftOut: readonly string[];
  readonly required: readonly string[];
}

/** The configuration is written into the working directory. */
const CONFIG = 'pair.yaml';

export async function orRefused<T>(action: () => Promise<T>): Promise<T | 'refused'> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof UsageError) return 'refused';
    throw error;
  }
}

/** @param flags those that the test adds, unless the request names the same setting */
export async function askForRun(request: Request, flags: object): Promise<Granted> {
  const all = flagsOf(request, flags);
  const isProgram = request.named.some(({ place }) => place === 'library');
  const { options } = isProgram
    ? await readRequest({ ...all, case: request.case })
    : await resolve('scenario' in all ? undefined : request.case, { config: false, ...all });
  return { runs: [options], leftOut: options.leftOut ?? [], required: options.required ?? [] };
}

export async function askForSoak(
  request: Request,
  flags: object,
  onTarget?: OptionsOnServers,
): Promise<Granted> {
  const all = { config: false, yes: true, ...flagsOf(request, flags) } as SoakFlags;
  const { plan: whole } = await planSoak(all.scenario ? undefined : request.case, all, () => {});
  const [entry] = entriesOf(whole);
  const plan = entry?.plan ?? whole;
  return {
    runs: ['11', '12'].map((seed) => optionsOfSeed(seed, plan, onTarget)),
    leftOut: plan.leftOut ?? [],
    required: entry?.scenario.required ?? plan.required ?? [],
  };
}

/** A soak has `--seeds` instead of that flag, and the library has no soak. */
export function suitsSoak({ named }: Request): boolean {
  return !named.some(
    ({ name, place }) => place === 'library' || (name === 'seed' && place === 'flag'),
  );
}

/** Whether every run has the value, or the result says that its key was left out. */
export function isInForce(granted: Granted, { name, value, place }: Named): boolean {
  const { key, scalar, many } = rowOf(name);
  if (place === 'top' && granted.leftOut.includes(key.join('.'))) return true;
  if (name === 'required') return granted.required.includes(value);
  // A soak excludes a nemesis by never drawing it.
  if (name === 'excludedNemeses') return granted.runs.every((run) => !run.nemeses.includes(value));
  const parsed = many ? expandList(scalar, [value]) : scalar.parse(value);
  return granted.runs.every((run) => {
    const shown = shownSettings(run).find((one) => one.name === name)?.value;
    // A path has become absolute.
    return shown === printed(name, parsed) || shown?.endsWith(`/${value}`);
  });
}

export function describeRequest({ case: name, named }: Request): string {
  const each = named.map(({ name, value, place }) => `${rowOf(name).flag}=${value} (${place})`);
  return `${name} with ${each.join(' and ')}`;
}

function flagsOf({ case: caseName, named }: Request, added: object): object {
  const at = (...places: Place[]): Named[] => named.filter(({ place }) => places.includes(place));
  const asFlags = (some: readonly Named[]) =>
    some.map(({ name, value }) => [camelCased(rowOf(name).flag), value] as const);
  const free = Object.entries(added).filter(([flag]) => !new Map(asFlags(named)).has(flag));
  const flags = Object.fromEntries([...free, ...asFlags(at('flag', 'library'))]);
  if (at('top', 'scenario', 'matrix').length === 0) return flags;

  const axes = at('matrix').map(({ name, value }) => [rowOf(name).key.join('.'), [value]]);
  const matrix = axes.length > 0 && { matrix: Object.fromEntries(axes) };
  const pair = { case: caseName, ...keysOf(at('scenario')), ...matrix };
  const hasScenario = at('scenario', 'matrix').length > 0;
  const file = { ...keysOf(at('top')), ...(hasScenario && { scenarios: { pair } }) };
  writeFileSync(CONFIG, stringify(file));
  return { ...flags, config: CONFIG, ...(hasScenario && { scenario: 'pair' }) };
}

function keysOf(named: readonly Named[]): object {
  const keys: Record<string, object | string> = {};
  for (const { name, value } of named) {
    const [section, key] = rowOf(name).key;
    keys[section] = key === undefined ? value : { ...(keys[section] as object), [key]: value };
  }
  return keys;
}
