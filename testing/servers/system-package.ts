import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * External programs that tests need. As root or in CI a missing one is installed, and a failed
 * installation fails the test. Anywhere else nothing is installed: the test is skipped, and
 * `testing/missing-programs.ts` lists what to install.
 */

/** Test files run in parallel but apt-get cannot, so they take this lock. */
const APT_LOCK = join(tmpdir(), 'wavetank-apt.lock');

const { PATH = '' } = process.env;
const BINARY_FOLDERS = [...PATH.split(':'), '/usr/sbin', '/usr/local/sbin'];

/** Skips the test or suite that throws it. The message is the command that installs the program. */
export class MissingProgram extends Error {
  override readonly name = 'MissingProgram';
}

/** The machine that the tests run on. */
export interface Machine {
  readonly isRoot: boolean;
  readonly isCi: boolean;
  /** Runs a command to completion; throws if it fails. */
  run(program: string, ...args: string[]): void;
}

function thisMachine(): Machine {
  const { CI = '' } = process.env;
  return {
    isRoot: process.getuid?.() === 0,
    isCi: !['', '0', 'false'].includes(CI),
    run: (program, ...args) => void execFileSync(program, args, { stdio: 'pipe' }),
  };
}

/** The path of a program, if it is installed. */
export function findProgram(name: string): string | undefined {
  return BINARY_FOLDERS.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** The path of a program. Calls `installPackage` if it is missing. */
export function systemProgram(name: string, packageName: string): string {
  const known = findProgram(name);
  if (known !== undefined) return known;
  installPackage(packageName);
  const installed = findProgram(name);
  if (installed === undefined)
    throw new Error(`${packageName} is installed but ${name} is missing`);
  return installed;
}

/** Installs Debian packages, as root or in CI. Throws `MissingProgram` anywhere else. */
export function installPackage(names: string, machine = thisMachine()): void {
  const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -qq';
  const script = `${apt} update && ${apt} install -y --no-install-recommends ${names}`;
  const sudo = machine.isRoot ? [] : ['sudo', '-n'];
  const command = [...sudo, 'flock', APT_LOCK, 'sh', '-c', script];
  install(command, `sudo apt-get install ${names}`, machine);
}

/**
 * Runs an installation command, as root or in CI. Throws `MissingProgram` anywhere else.
 *
 * @param manual the command to suggest to a person
 */
export function install(
  command: readonly string[],
  manual = command.join(' '),
  machine = thisMachine(),
): void {
  if (!machine.isRoot && !machine.isCi) throw new MissingProgram(manual);
  const [program = '', ...args] = command;
  try {
    machine.run(program, ...args);
  } catch (error) {
    throw new Error(`a program that this test needs could not be installed; run: ${manual}`, {
      cause: error,
    });
  }
}
