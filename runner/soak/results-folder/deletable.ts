/** What Wavetank may delete from a results folder: only what it has certainly written itself. */

import { ifPossible } from '../../../base/if-possible.ts';
import { isReallyIn } from '../../store/claim/ownership.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { lockState } from '../folder/folder-lock.ts';
import { SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';

/** The soaks that have a valid record, are not running, and are not reached through a link. */
export function ownSoaks(out: string): SoakFolder[] {
  return SoakFolder.all(out)
    .filter((path) => isReallyIn(out, path))
    .flatMap((path) => ifPossible(() => SoakFolder.open(path)) ?? [])
    .filter((soak) => lockState(soak.file(SOAK_FILES.lock)) !== 'held');
}

/** The run folders of a soak that have a valid record, and are not reached through a link. */
export function ownRuns(soak: SoakFolder): string[] {
  return (ifPossible(() => soak.savedRunFolders()) ?? []).filter(
    (path) => isReallyIn(soak.path, path) && ifPossible(() => new RunFolder(path).readRecord()),
  );
}
