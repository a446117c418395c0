import { refusalByTarget } from '../../../runner/settings/fates.ts';
import { readExactly } from '../../../runner/settings/read-text.ts';
import type { RunTarget } from '../../../runner/settings/target.ts';

/**
 * The database password: from a file, else from the environment, else empty. It is passed only to
 * connections, never to the run's options, which are printed and saved.
 */
export function readPassword(
  file: string | undefined,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): string {
  const { WAVETANK_PASSWORD: password = '' } = environment;
  if (file === undefined) return password;
  return readExactly('--password-file', file).replace(/\r?\n$/, '');
}

/** A target that takes no password ignores the one in the environment. */
export function passwordFor(target: RunTarget, file: string | undefined): string {
  return refusalByTarget(target, 'passwordFile') ? '' : readPassword(file);
}
