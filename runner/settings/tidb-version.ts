import { UsageError } from '../../base/usage-error.ts';
import { PROFILE_NAMES, type ProfileName } from '../../cluster/shared/profiles.ts';
import { oneOf, type Scalar } from './scalar.ts';

export const DEFAULT_PROFILE = 'v8.5.0';

const SIMULATED = oneOf(PROFILE_NAMES);
const OF_TIUP = /^(?:v\d+\.\d+\.\d+(?:-[\w.-]+)?|nightly)$/;

/** A version that is simulated, or one as TiUP names it. The target decides which it must be. */
export const TIDB_VERSION: Scalar<string> = {
  ...SIMULATED,
  expected: `${SIMULATED.expected}, or with --target=local a version such as v8.5.5`,
  parse: (text) => SIMULATED.parse(text) ?? OF_TIUP.exec(text)?.[0],
};

export function isVersionOfTiup(text: string): boolean {
  return OF_TIUP.test(text);
}

/** Throws a `UsageError` for a version that is not simulated. */
export function simulatedProfile(version: string = DEFAULT_PROFILE): ProfileName {
  const profile = SIMULATED.parse(version);
  if (profile !== undefined) return profile;
  const similar = PROFILE_NAMES.find((name) => name.startsWith(version));
  throw new UsageError(
    `--tidb-version: ${version} is not simulated: use ${SIMULATED.expected}, or add --target=local${similar ? `; did you mean ${similar}?` : ''}`,
  );
}
