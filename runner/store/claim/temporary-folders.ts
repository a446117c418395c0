/** All that is in a temporary folder of Wavetank's is its own, so such a folder needs no list. */
import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { StoreError } from '../store-error.ts';

/** The folder of servers outlives a killed process, and the next process deletes it. */
const OF_SERVERS = /^wavetank-servers-\d+-\w{6}$/;

const made = new Set<string>();

/** Makes a folder in the system's temporary folder, which `removeOwn` deletes. */
export function temporaryFolder(
  use: 'seed' | 'repetition' | 'bench' | `servers-${number}`,
): string {
  const path = StoreError.guard(tmpdir(), () => mkdtempSync(join(tmpdir(), `wavetank-${use}-`)));
  made.add(relative(tmpdir(), path));
  return path;
}

/** Whether a path without links is such a folder, or is inside one. */
export function isTemporary(real: string): boolean {
  const root = ifPossible(() => realpathSync(tmpdir()));
  const [name = ''] = root === undefined ? [] : relative(root, real).split(sep);
  return made.has(name) || OF_SERVERS.test(name);
}
