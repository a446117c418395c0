import { dirname } from 'node:path';
import { removeIfEmpty, removeOwn } from './claim/own-files.ts';
import { isReallyIn } from './claim/ownership.ts';
import { recogniseFindings } from './finding-files.ts';
import { hasRunName, runsIn } from './run-folder.ts';
import { shrunkFolder } from './shrunk-files.ts';

/**
 * Deletes a saved run with its shrunk runs. Any file that the user has added or edited stays, and so
 * does a run that the user has copied or renamed. Throws a `StoreError`.
 */
export function removeRun(folder: string): void {
  if (!hasRunName(folder)) return;
  for (const run of runsIn(shrunkFolder(folder))) if (isReallyIn(folder, run)) removeRun(run);
  recogniseFindings(folder);
  removeOwn(folder);
  removeIfEmpty(dirname(folder));
}
