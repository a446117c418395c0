/**
 * External programs that system tests need. No test installs one: `.ci/run` does. A test that lacks
 * its program is skipped, and `testing/missing-programs.ts` lists what to install. In CI it fails.
 */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Debian installs servers outside an ordinary user's PATH. */
const SERVER_FOLDERS = ['/usr/sbin', '/usr/local/sbin'];

/** Skips the test or suite that throws it. The message says how to get the program. */
export class MissingProgram extends Error {
  override readonly name = 'MissingProgram';
}

/** The path of a program, if it is installed. */
export function findProgram(name: string): string | undefined {
  const { PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter), ...SERVER_FOLDERS];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** The path of a program from a Debian package, which `.ci/run` must install. */
export function systemProgram(name: string, packageName: string): string {
  const path = findProgram(name);
  if (path === undefined) throw missingPackage(name, packageName);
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
