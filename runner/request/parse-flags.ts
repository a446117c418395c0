import { UsageError } from '../../base/usage-error.ts';
import { rejectTooManyJobs } from '../run/resources.ts';
import {
  durationOf,
  expectedFor,
  readScalar,
  type Scalar,
  suggestionFor,
  wholeNumber,
} from '../settings/scalar.ts';
import { hasPassword } from '../settings/secrets.ts';
import { expandList, type Settings, settingsFrom, splitList } from '../settings/settings.ts';

/**
 * The value of a flag that is not a setting of a run; undefined if the flag was not given. Throws a
 * `UsageError` that names the flag, the expected value and the given one.
 */
export function parseFlag<T>(flag: string, scalar: Scalar<T>, text?: string): T | undefined {
  if (text === undefined) return undefined;
  const value = readScalar(scalar, text);
  if (value !== undefined) return value;
  const given = hasPassword(text) ? '' : `, got "${text}"${suggestionFor(scalar, text)}`;
  throw new UsageError(`--${flag}: expected ${expectedFor(scalar, text)}${given}`);
}

/** Wall time of at least `leastMs`, in ms. */
export function wallMs(flag: string, text: string | undefined, leastMs = 1): number | undefined {
  const us = parseFlag(flag, durationOf(leastMs * 1000), text);
  return us === undefined ? undefined : us / 1000;
}

export function parseJobs({ jobs }: Texts<'jobs'>): number | undefined {
  const count = parseFlag('jobs', wholeNumber(1, 1024), jobs);
  rejectTooManyJobs(count);
  return count;
}

/** Flags as commander provides them: strings by camel-cased name. */
export type RawFlags = Readonly<Record<string, unknown>>;

/** Flags with a value that is not parsed yet. */
export type Texts<Name extends string> = { readonly [flag in Name]?: string };

/** Parses the settings among the flags. Throws a `UsageError` that names the flag. */
export function parseSettings(flags: RawFlags): Settings {
  return settingsFrom(({ flag, many, scalar }) => {
    const text = flags[camelCased(flag)];
    if (typeof text !== 'string') return undefined;
    return many
      ? expandList(scalar, splitList(text)).map((item) => parseFlag(flag, scalar, item))
      : parseFlag(flag, scalar, text);
  });
}

/** A flag as commander names its value: `run-time` is `runTime`. */
export function camelCased(flag: string): string {
  return flag.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}
