import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lives } from '../../store/live-process.ts';

const PREFIX = 'wavetank-servers-';

/** Creates a temporary folder whose name contains the ID of this process. */
export function createWorkFolder(): string {
  return mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
}

/**
 * Kills servers that outlived their run and its guard, and removes their folders; returns how many
 * there were. They are recognised by their working directory, so this does nothing without /proc.
 */
export function killOrphans(): number {
  const ours = namespaceOf('self');
  const roots: string[] = [];
  for (const pid of ours === undefined ? [] : readdirSync('/proc')) {
    const root = /^\d+$/.test(pid) && namespaceOf(pid) === ours ? orphanedRoot(pid) : undefined;
    if (root === undefined) continue;
    process.kill(Number(pid), 'SIGKILL');
    roots.push(root);
  }
  for (const root of new Set(roots)) {
    rmSync(root, { recursive: true, force: true, maxRetries: 10 });
  }
  return roots.length;
}

/** The work folder that a process runs in, if the Wavetank that created it is gone. */
function orphanedRoot(pid: string): string | undefined {
  const folder = linkAt(`/proc/${pid}/cwd`);
  const base = join(tmpdir(), PREFIX);
  if (folder?.startsWith(base) !== true) return undefined;
  const [name, owner] = /^(?:(\d+)-)?\w{6}(?=[/ ]|$)/.exec(folder.slice(base.length)) ?? [];
  // Older releases did not record the owner: it is gone if its guard has removed the folder.
  const gone = owner === undefined ? folder.endsWith(' (deleted)') : !lives(Number(owner));
  return name !== undefined && gone ? base + name : undefined;
}

/** Processes in a container have their own IDs and folders. */
function namespaceOf(pid: string): string | undefined {
  return linkAt(`/proc/${pid}/ns/pid`);
}

function linkAt(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

/** The ID of the process that created a work folder. */
export function ownerOf(name: string): number | undefined {
  const [, pid] =
    /^(\d+)-\w{6}$/.exec(name.startsWith(PREFIX) ? name.slice(PREFIX.length) : '') ?? [];
  return pid === undefined ? undefined : Number(pid);
}
