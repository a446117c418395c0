import { camelCased } from '../runner/request/parse-flags.ts';
import { type Resolved, resolve } from '../runner/request/resolve.ts';
import type { Given } from '../runner/run/load-definitions.ts';
import { nameInProgram } from '../runner/settings/case-name.ts';
import { SETTING_LIST } from '../runner/settings/settings.ts';
import { unknownName } from '../runner/settings/suggest.ts';
import type { RunRequest } from './run.ts';

const OPTIONS = ['case', 'plan', 'signal', ...SETTING_LIST.map(([, { flag }]) => camelCased(flag))];

/** Parses settings with the command line's flag parser, so both accept the same values. */
export async function readRequest(
  request: RunRequest,
): Promise<Resolved & { readonly given: Given }> {
  const { case: chosen, nemesis, signal: _, ...rest } = request;
  const definition = typeof chosen === 'object' ? chosen : undefined;
  const name = typeof chosen === 'object' ? nameInProgram(chosen.name) : chosen;
  const nemeses = typeof nemesis === 'string' ? nemesis.split(',') : nemesis;
  const named = nemeses?.filter((each) => typeof each === 'string');
  const unrecognized = Object.keys(rest).find((option) => !OPTIONS.includes(option));
  if (unrecognized !== undefined) throw unknownName('option', unrecognized, OPTIONS);
  const flags = { ...rest, nemesis: named?.length === 0 ? 'none' : named };
  const texts = Object.entries(flags)
    .filter(([, value]) => value !== undefined)
    .map(([flag, value]) => [flag, String(value)]);
  const resolved = await resolve(name, { ...Object.fromEntries(texts), config: false }, definition);
  return { ...resolved, given: { definition, nemeses } };
}
