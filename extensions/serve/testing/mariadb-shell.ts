import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { systemProgram } from '../../../testing/programs/system-package.ts';

const LARGEST_OUTPUT = 2 ** 26;

/** A server on this machine, and the password of its root. */
export interface ShellTarget {
  readonly port: number;
  readonly password: string;
}

/** Runs statements in the `mariadb` client and returns its output. Rejects with its errors. */
export async function mariadbShell(
  { port, password }: ShellTarget,
  sql: string,
  ...flags: readonly string[]
): Promise<string> {
  const where = ['-h', '127.0.0.1', '-P', String(port), '-u', 'root', `--password=${password}`];
  const all = ['--no-defaults', ...where, ...flags, '-e', sql, 'test'];
  const program = systemProgram('mariadb', 'mariadb-client');
  const { stdout } = await promisify(execFile)(program, all, { maxBuffer: LARGEST_OUTPUT });
  return stdout;
}
