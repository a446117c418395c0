/** What Linux shows of a process in `/proc`, also to a user without privileges. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { ifPossible } from '../../../base/if-possible.ts';

/** A process and its descendants, because a script may have started the server. */
export function familyOf(pid: number): number[] {
  const children = procText(`${pid}/task/${pid}/children`).match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(familyOf)];
}

/** What each descriptor of the family refers to: a path, `socket:[inode]`, and so on. */
export function filesOf(pid: number): string[] {
  return familyOf(pid).flatMap((member) => {
    const folder = `/proc/${member}/fd`;
    return (ifPossible(() => readdirSync(folder)) ?? []).flatMap(
      (descriptor) => ifPossible(() => readlinkSync(`${folder}/${descriptor}`)) ?? [],
    );
  });
}

/** Empty if there is no such file. */
export function procText(path: string, procfs = '/proc'): string {
  return ifPossible(() => readFileSync(`${procfs}/${path}`, 'latin1')) ?? '';
}
