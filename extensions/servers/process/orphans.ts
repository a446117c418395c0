import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { removeOwn } from '../../../runner/store/claim/own-files.ts';
import { temporaryFolder } from '../../../runner/store/claim/temporary-folders.ts';
import { lives } from '../../../runner/store/live-process.ts';

const PREFIX = 'wavetank-servers-';
/** Marks the processes that Wavetank has started. Its value is their work folder. */
export const WORK_FOLDER_VARIABLE = 'WAVETANK_WORK_FOLDER';

/** Creates a temporary folder whose name contains the ID of this process. */
export function createWorkFolder(): string {
  return temporaryFolder(`servers-${process.pid}`);
}

/**
 * Kills servers that outlived their run and its guard, and removes their folders; returns how many
 * there were. They are recognised by their environment, so this does nothing without /proc.
 */
export function killOrphans(): number {
  const ours = namespaceOf('self');
  const roots: string[] = [];
  for (const pid of ours === undefined ? [] : readdirSync('/proc')) {
    const root = /^\d+$/.test(pid) && namespaceOf(pid) === ours ? orphanedRoot(pid) : undefined;
    if (root === undefined) continue;
    ifPossible(() => process.kill(Number(pid), 'SIGKILL'));
    roots.push(root);
  }
  for (const root of new Set(roots)) removeOwn(root);
  return roots.length;
}

/** The work folder that a process was started for, if the Wavetank that created it is gone. */
function orphanedRoot(pid: string): string | undefined {
  const start = `${WORK_FOLDER_VARIABLE}=`;
  const variables = ifPossible(() => readFileSync(`/proc/${pid}/environ`, 'utf8'))?.split('\0');
  const root = variables?.find((variable) => variable.startsWith(start))?.slice(start.length);
  if (root === undefined || root !== join(tmpdir(), basename(root))) return undefined;
  const owner = ownerOf(basename(root));
  return owner === undefined || lives(owner) ? undefined : root;
}

/** Processes in a container have their own IDs and folders. */
function namespaceOf(pid: string): string | undefined {
  return ifPossible(() => readlinkSync(`/proc/${pid}/ns/pid`));
}

/** The ID of the process that created a work folder. */
export function ownerOf(name: string): number | undefined {
  const [, pid] =
    /^(\d+)-\w{6}$/.exec(name.startsWith(PREFIX) ? name.slice(PREFIX.length) : '') ?? [];
  return pid === undefined ? undefined : Number(pid);
}
