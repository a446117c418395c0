import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { WORK_FOLDER_VARIABLE } from './orphans.ts';

/**
 * Kills the servers when Wavetank exits, even by SIGKILL: a separate shell reads their process
 * groups from a pipe, and acts when the pipe closes. dash accepts a group only after `kill -s`. The
 * wait is bounded, because in a container nobody may reap the zombies. libfaketime keeps two
 * files for each process, which it cannot remove when that is killed. Wavetank may die between
 * starting a server and announcing it, so on Linux the shell also looks for their mark.
 */
const SCRIPT = `
tidy() { rm -f "/dev/shm/faketime_shm_$1" "/dev/shm/sem.faketime_sem_$1"; }
groups=
while read -r sign group; do
  if [ "$sign" = + ]; then groups="$groups $group"; continue; fi
  tidy "$group"
  rest=
  for each in $groups; do [ "$each" = "$group" ] || rest="$rest $each"; done
  groups=$rest
done
groups="$groups $(grep -lzxF "${WORK_FOLDER_VARIABLE}=$1" /proc/[0-9]*/environ | cut -d/ -f3)"
for each in $groups; do kill -s KILL -- "-$each"; done
tries=100
for each in $groups; do
  while [ "$tries" -gt 0 ] && kill -s 0 -- "-$each"; do tries=$((tries - 1)); sleep 0.1; done
  tidy "$each"
done
rm -rf -- "$1"
`;

/** Kills the process groups given to it, and removes its folder, once this process is gone. */
export class Guard {
  private readonly shell: ChildProcess;

  /** @param folder removed at the end */
  constructor(folder: string) {
    this.shell = spawn('sh', ['-c', SCRIPT, 'sh', folder], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    // If the shell is gone, the servers are still killed one by one.
    this.shell.stdin?.on('error', () => undefined);
  }

  /** Lets this process exit without `end`. */
  unref(): this {
    this.shell.unref();
    (this.shell.stdin as Socket | null)?.unref();
    return this;
  }

  add(group: number): void {
    this.shell.stdin?.write(`+ ${group}\n`);
  }

  /** Forgets a group that has exited: the system may reuse its ID. */
  forget(group: number): void {
    this.shell.stdin?.write(`- ${group}\n`);
  }

  /** Guards a command that leads its own group, until it ends. */
  async watch<T>(command: Promise<T> & { readonly pid?: number | undefined }): Promise<T> {
    const { pid } = command;
    if (pid === undefined) return command;
    this.add(pid);
    return command.finally(() => this.forget(pid));
  }

  /** Kills all groups and removes the folder. */
  async end(): Promise<void> {
    if ((this.shell.exitCode ?? this.shell.signalCode) !== null) return;
    this.shell.ref();
    const ended = once(this.shell, 'exit');
    this.shell.stdin?.end();
    await ended;
  }
}
