/** What Node does not report about the control group of this process, in cgroup v1 or v2. */

import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';

const MOUNT = '/sys/fs/cgroup';

/** The text of a file; undefined if there is none, as on any system but Linux. */
export type ReadFile = (path: string) => string | undefined;

function readFile(path: string): string | undefined {
  return ifPossible(() => readFileSync(path, 'utf8'));
}

/** The CPU quota in cores; infinite without one. Node 20 ignores it, and later ones any below 1. */
export function cpuQuota(read: ReadFile = readFile): number {
  const quotas = foldersOf('cpu', read).map((folder) => {
    const [quota, period] = read(`${folder}/cpu.max`)?.split(' ') ?? [
      read(`${folder}/cpu.cfs_quota_us`),
      read(`${folder}/cpu.cfs_period_us`),
    ];
    return Number(quota) / Number(period);
  });
  // A group without a quota has `max` or -1.
  return Math.min(...quotas.filter((cores) => cores > 0));
}

/** The page cache that the group is charged for, and that the kernel frees before it kills. */
export function fileCacheBytes(read: ReadFile = readFile): number {
  const stat = foldersOf('memory', read)
    .map((folder) => read(`${folder}/memory.stat`))
    .find((text) => text !== undefined);
  const lists = stat?.matchAll(/^(?:in)?active_file (\d+)$/gm) ?? [];
  return [...lists].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

/** The folder of the group and those above it. A container may see its group only at the top. */
function foldersOf(controller: string, read: ReadFile): string[] {
  const groups = read('/proc/self/cgroup') ?? '';
  const inV1 = new RegExp(`^\\d+:(?:\\w+,)*${controller}(?:,\\w+)*:(.*)`, 'm').exec(groups)?.[1];
  const path = inV1 ?? /^0::(.*)/m.exec(groups)?.[1];
  if (path === undefined) return [];
  const top = inV1 === undefined ? MOUNT : `${MOUNT}/${controller}`;
  const names = path.split('/').filter((name) => name !== '');
  return [...names.map((_, up) => posix.join(top, ...names.slice(0, names.length - up))), top];
}
