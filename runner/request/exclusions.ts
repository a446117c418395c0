/** Settles a nemesis that the user has both named and excluded. */

import { UsageError } from '../../base/usage-error.ts';
import type { RunKeys } from '../scenarios/scenario.ts';

/**
 * The exclusions that still apply. As with any key, the later place wins: a flag may name what
 * the file excludes, and exclude what the file names. Throws a `UsageError` if one place does both.
 *
 * @param places from the top of the file to the flags
 */
export function exclusionsOf(places: readonly RunKeys[]): readonly string[] | undefined {
  const excludedAt = places.findLastIndex(({ settings }) => settings.excludedNemeses);
  const namedAt = places.findLastIndex(({ settings, plan }) => settings.nemeses ?? plan);
  const excluded = places[excludedAt]?.settings.excludedNemeses;
  if (excluded === undefined || namedAt < excludedAt) return excluded;
  const named = places[namedAt]?.settings.nemeses ?? [];
  if (namedAt > excludedAt) return excluded.filter((name) => !named.includes(name));
  rejectExcluded(named, excluded);
  return excluded;
}

/** Throws a `UsageError` if one of these nemeses, such as those of a plan, is excluded. */
export function rejectExcluded(named: readonly string[], excluded: readonly string[] = []): void {
  const both = excluded.find((name) => named.includes(name));
  if (both === undefined) return;
  throw new UsageError(`--exclude-nemesis: ${both} is both named and excluded: remove one`);
}
