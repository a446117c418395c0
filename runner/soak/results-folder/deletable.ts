/** What Wavetank may delete from a results folder: only what it has certainly written itself. */

import { ifPossible } from '../../../base/if-possible.ts';
import { recordedNamesOf } from '../../store/claim/older-results.ts';
import { isForeign } from '../../store/claim/own-files.ts';
import { isReallyIn } from '../../store/claim/ownership.ts';
import { FILES, hasRunName, RunFolder } from '../../store/run-folder.ts';
import { lockState } from '../folder/folder-lock.ts';
import { SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';

/** The soaks that have a valid record, and are not running, copied, renamed or behind a link. */
export function ownSoaks(out: string): SoakFolder[] {
  return SoakFolder.all(out)
    .filter((path) => isReallyIn(out, path))
    .flatMap((path) => ifPossible(() => SoakFolder.open(path)) ?? [])
    .filter(({ path, record: { folder } }) => !folder || recordedNamesOf(path).includes(folder))
    .filter((soak) => !isForeign(soak.file(SOAK_FILES.record)))
    .filter((soak) => lockState(soak.file(SOAK_FILES.lock)) !== 'held');
}

/** The run folders of a soak that have a valid record, and are not copied, renamed or behind a link. */
export function ownRuns(soak: SoakFolder): string[] {
  return (ifPossible(() => soak.savedRunFolders()) ?? [])
    .filter((path) => hasRunName(path) && isReallyIn(soak.path, path))
    .map((path) => new RunFolder(path))
    .filter((run) => !isForeign(run.file(FILES.run)) && ifPossible(() => run.readRecord()))
    .map(({ path }) => path);
}
