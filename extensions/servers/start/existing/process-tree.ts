import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { signalGroup } from '../../process/signal-group.ts';

/** Time that processes get to exit after each signal. */
const GRACE_MS = 1000;
const POLL_MS = 100;

/**
 * Kills a process group leader with everything that it started; resolves to whether all are gone.
 * SIGTERM comes first, because `sudo` and `docker` can pass it on to processes out of our reach.
 */
export async function killProcessTree(leader: number): Promise<boolean> {
  const groups = new Set([leader]);
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    signalTree(groups, signal);
    for (let waitedMs = 0; waitedMs < GRACE_MS; waitedMs += POLL_MS) {
      await sleep(POLL_MS);
      if (!isAlive(groups)) return true;
    }
  }
  return false;
}

/** The same without waiting, for a process that is exiting. */
export function killProcessTreeNow(leader: number): void {
  const groups = new Set([leader]);
  signalTree(groups, 'SIGTERM');
  signalTree(groups, 'SIGKILL');
}

/**
 * Adds the groups of all descendants to `groups` first: `timeout` and `setsid` create their own.
 */
function signalTree(groups: Set<number>, signal: NodeJS.Signals): void {
  const processes = listProcesses() ?? [];
  const members = new Set<number>();
  for (let known = -1; known < members.size; ) {
    known = members.size;
    for (const { pid, parent, group } of processes) {
      if (!groups.has(group) && !members.has(parent)) continue;
      members.add(pid);
      groups.add(group);
    }
  }
  for (const group of groups) signalGroup(group, signal);
}

function isAlive(groups: ReadonlySet<number>): boolean {
  const processes = listProcesses();
  if (processes === undefined) return [...groups].some((group) => signalGroup(group, 0));
  return processes.some(({ group }) => groups.has(group));
}

/** Without zombies, which nobody may reap in a container. Undefined where there is no `ps`. */
function listProcesses() {
  const columns = ['pid', 'ppid', 'pgid', 'stat'].flatMap((name) => ['-o', `${name}=`]);
  const { status, stdout } = spawnSync('ps', ['-A', ...columns], { encoding: 'utf8' });
  if (status !== 0) return undefined;
  return [...stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z\s]/gm)].map(([, pid, parent, group]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
  }));
}
