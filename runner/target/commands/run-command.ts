import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';

/** Lines of output that a message quotes. */
const LINES_QUOTED = 3;

/** A command of the user, which no shell reads. */
export interface Command {
  readonly words: readonly string[];
  /** Time that it may take. */
  readonly limitMs: number;
  readonly cwd: string;
}

export interface CommandEnd {
  /** Why it failed, with its last words; absent if it ended well. */
  readonly failure?: string;
  readonly lines: readonly string[];
}

/**
 * Runs a command. Its output goes into a file, since a server that it starts keeps that open; and
 * it has a session of its own, since Ctrl-C is not meant for that server.
 *
 * @param folder for that file
 */
export async function runCommand(command: Command, folder: string): Promise<CommandEnd> {
  const { words, limitMs, cwd } = command;
  const [file = '', ...rest] = words;
  const output = join(folder, randomUUID());
  const log = openSync(output, 'w');
  const stdio = ['ignore', log, log] as const;
  const child = spawn(file, rest, { cwd, env: ENVIRONMENT, detached: true, stdio: [...stdio] });
  closeSync(log);
  const why = await once(child, 'exit', { signal: AbortSignal.timeout(Math.ceil(limitMs)) }).then(
    ([code, signal]): string => (code === 0 ? '' : (signal ?? `exit code ${code}`)),
    ({ code, message }: NodeJS.ErrnoException) => {
      if (code !== 'ABORT_ERR') return code === 'ENOENT' ? 'there is no such program' : message;
      child.kill('SIGKILL');
      return `it took longer than ${limitMs / 1000} s`;
    },
  );
  const lines = readFileSync(output, 'utf8')
    .split('\n')
    .filter((line) => line.trim() !== '');
  rmSync(output, { force: true });
  if (why === '') return { lines };
  return { lines, failure: [basename(file), why, ...lines.slice(-LINES_QUOTED)].join(': ') };
}

/** Runs a command while this process is on its way out; answers whether it ended well. */
export function runAtExit({ words, limitMs, cwd }: Command): boolean {
  const [file = '', ...rest] = words;
  const options = { cwd, env: ENVIRONMENT, timeout: limitMs, stdio: 'ignore' } as const;
  return spawnSync(file, rest, options).status === 0;
}

/** The password is for connections only. */
const { WAVETANK_PASSWORD: _, ...ENVIRONMENT } = process.env;
