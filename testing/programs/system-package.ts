import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { findProgram as findOnPath } from '../../runner/settings/find-program.ts';

/** Debian installs servers outside an ordinary user's PATH. */
const SERVER_FOLDERS = ['/usr/sbin', '/usr/local/sbin'];

/** Skips the test or suite that throws it. The message says how to get the program. */
export class MissingProgram extends Error {
  override readonly name = 'MissingProgram';
}

/** The path of a program, if it is installed. */
export function findProgram(name: string): string | undefined {
  const { PATH = '' } = process.env;
  return findOnPath(name, [PATH, ...SERVER_FOLDERS].join(delimiter));
}

/** The path of a program from a Debian package, which `.ci/run` must install. */
export function systemProgram(name: string, packageName: string): string {
  const path = findProgram(name);
  if (path === undefined) throw missingPackage(name, packageName);
  return path;
}

/** The path of a program from conda-forge, which `.ci/install` puts into this environment. */
export function condaProgram(name: string, environment = name): string {
  const prefix = join(tmpdir(), `wavetank-${environment}`);
  const path = findProgram(join(prefix, 'bin', name)) ?? findProgram(name);
  if (path === undefined) throw missingProgram(name, '.ci/install');
  return path;
}

/** The path of a program that `.ci/run` cannot install. Without it, even CI skips the test. */
export function optionalProgram(name: string, howToInstall: string): string {
  const path = findProgram(name);
  if (path === undefined) throw new MissingProgram(`${name} (optional): ${howToInstall}`);
  return path;
}

/** The error for a missing program from these Debian packages. */
export function missingPackage(name: string, packageNames: string): Error {
  return missingProgram(name, `sudo apt-get install ${packageNames}`);
}

/** The error for a missing program: it fails the test in CI, and skips it anywhere else. */
export function missingProgram(name: string, installCommand: string): Error {
  const { CI = '' } = process.env;
  if (['', '0', 'false'].includes(CI)) return new MissingProgram(`${name}: ${installCommand}`);
  return new Error(`${name} is missing; run: ${installCommand}`);
}
