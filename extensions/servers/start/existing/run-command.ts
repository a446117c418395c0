import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findProgram } from '../../../../runner/settings/find-program.ts';
import { NewPath } from '../../../../runner/store/claim/own-files.ts';
import { killProcessTree, killProcessTreeNow } from './process-tree.ts';

/** Lines of output that an error message quotes. */
const LINES_QUOTED = 3;
/** Only the end of a longer output is read into memory. */
const KEPT_BYTES = 1 << 20;

/** Commands do not get the database password. */
const { WAVETANK_PASSWORD: _, ...ENVIRONMENT } = process.env;

/** A user's command. It is executed directly, without a shell. */
export interface UserCommand {
  readonly words: readonly string[];
  readonly limitMs: number;
  readonly cwd: string;
}

export interface CommandResult {
  /** Why it failed, with the end of its output; absent if it succeeded. */
  readonly failure?: string;
  /** The same without its output. */
  readonly reason?: string;
  /** Present if it exceeded its limit: whether all of its local processes are gone. */
  readonly timeout?: 'killed' | 'survived';
  readonly lines: readonly string[];
}

/** The process groups of the commands that are running. */
const running = new Set<number>();

/** @param folder for a temporary file */
export async function runCommand(command: UserCommand, folder: string): Promise<CommandResult> {
  const output = new NewPath(join(folder, randomUUID()));
  try {
    return await runToFile(command, output.path);
  } finally {
    output.remove();
  }
}

/**
 * Runs a command with its output in a file: a server that it starts would keep a pipe open. It gets
 * its own session, so that Ctrl-C does not reach that server.
 */
export async function runToFile(command: UserCommand, output: string): Promise<CommandResult> {
  const { words, limitMs, cwd } = command;
  const [program = '', ...args] = words;
  const file = openSync(output, 'a+', 0o600);
  const child = spawn(program, args, {
    cwd,
    env: ENVIRONMENT,
    detached: true,
    stdio: ['ignore', file, file],
  });
  const { pid } = child;
  if (pid !== undefined) running.add(pid);
  let reason: string | undefined;
  let timeout: CommandResult['timeout'];
  try {
    const signal = AbortSignal.timeout(Math.ceil(limitMs));
    const [code, killedBy] = await once(child, 'exit', { signal });
    if (code !== 0) reason = killedBy ?? `exit code ${code}`;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    reason = code === 'ENOENT' ? 'program not found' : message;
    if (code === 'ABORT_ERR' && pid !== undefined) {
      reason = `timed out after ${limitMs / 1000} s`;
      timeout = (await killProcessTree(pid)) ? 'killed' : 'survived';
      child.unref();
    }
  }
  if (pid !== undefined) running.delete(pid);
  const lines = lastLines(file);
  closeSync(file);
  if (reason === undefined) return { lines };
  const failure = [basename(program), reason, ...lines.slice(-LINES_QUOTED)].join(': ');
  return { lines, failure, reason: `${basename(program)}: ${reason}`, ...(timeout && { timeout }) };
}

function lastLines(file: number): string[] {
  const { size } = fstatSync(file);
  const bytes = new Uint8Array(Math.min(size, KEPT_BYTES));
  readSync(file, bytes, 0, bytes.length, size - bytes.length);
  const lines = new TextDecoder().decode(bytes).split(/\r?\n/);
  return lines.filter((line) => line.trim() !== '');
}

/** For a process that is exiting: a command that went on could inject a fault after its undo. */
export function killRunningCommands(): void {
  for (const pid of running) killProcessTreeNow(pid);
}

/** Runs a command while this process is exiting; returns whether it succeeded. */
export function runAtExit({ words, limitMs, cwd }: UserCommand): boolean {
  const [program = '', ...args] = words;
  const options = {
    cwd,
    env: ENVIRONMENT,
    detached: true,
    timeout: Math.ceil(limitMs),
    killSignal: 'SIGKILL',
    stdio: 'ignore',
  } as const;
  const { status, signal, pid } = spawnSync(program, args, options);
  if (signal !== null) killProcessTreeNow(pid);
  return status === 0;
}

/** Whether the program of a command exists and is executable. */
export function isInstalled({ words: [program = ''], cwd }: UserCommand): boolean {
  const { PATH = '' } = ENVIRONMENT;
  return findProgram(program, PATH, cwd) !== undefined;
}
