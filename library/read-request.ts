import { UsageError } from '../base/usage-error.ts';
import { camelCased } from '../runner/request/parse-flags.ts';
import { type Resolved, resolve } from '../runner/request/resolve.ts';
import type { Given } from '../runner/run/load-definitions.ts';
import { nameInProgram } from '../runner/settings/case-name.ts';
import { SETTING_LIST } from '../runner/settings/settings.ts';
import { unknownName } from '../runner/settings/suggest.ts';
import type { WrittenPlan } from '../runner/settings/written-plan.ts';
import type { RunRequest } from './run.ts';

const OWN_OPTIONS = ['case', 'config', 'scenario', 'plan', 'signal'];
const OPTIONS = [...OWN_OPTIONS, ...SETTING_LIST.map(([, { flag }]) => camelCased(flag))];

/** Parses settings with the command line's flag parser, so both accept the same values. */
export async function readRequest(
  request: RunRequest,
): Promise<Resolved & { readonly given: Given }> {
  const { case: chosen, nemesis, plan, signal: _, ...rest } = request;
  const definition = typeof chosen === 'object' ? chosen : undefined;
  const name = typeof chosen === 'object' ? nameInProgram(chosen.name) : chosen;
  const nemeses = typeof nemesis === 'string' ? nemesis.split(',') : nemesis;
  const named = nemeses?.filter((each) => typeof each === 'string');
  const unrecognized = Object.keys(rest).find((option) => !OPTIONS.includes(option));
  if (unrecognized !== undefined) throw unknownName('option', unrecognized, OPTIONS);
  const isInline = typeof plan === 'object';
  if (isInline && nemesis !== undefined)
    throw new UsageError('a plan replaces the nemeses: remove one of the two');
  const flags = {
    ...rest,
    plan: isInline ? undefined : plan,
    nemesis: named?.length === 0 ? 'none' : named,
  };
  const texts = Object.entries(flags)
    .filter(([, value]) => value !== undefined)
    .map(([flag, value]) => [flag, String(value)]);
  // A test must not depend on a file that it does not ask for.
  const config = rest.scenario === undefined && { config: false as const };
  const steps = isInline ? await parseSteps(plan) : undefined;
  const all = { ...config, ...Object.fromEntries(texts) };
  const resolved = await resolve(name, all, { definition, plan: steps });
  return { ...resolved, given: { definition, nemeses } };
}

/** JSON is YAML, so the steps get the checks and the messages of a plan file. */
async function parseSteps(faults: readonly object[]): Promise<WrittenPlan> {
  const { parsePlan } = await import('../runner/settings/written-plan.ts');
  return parsePlan('plan', JSON.stringify({ faults }));
}
