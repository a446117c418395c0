import { ifPossible } from '../../../base/if-possible.ts';
import { removeIfEmpty, removeOwn } from '../../store/claim/own-files.ts';
import { StoreError } from '../../store/store-error.ts';
import { versions } from '../../store/version.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import { ownSoaks } from './deletable.ts';

/**
 * Deletes the soaks that began more than `ageMs` ago, and those of an earlier attempt of this run
 * of CI. Any other file in their folders stays. Returns their paths.
 */
export function pruneSoaks(out: string, ageMs: number): string[] {
  const oldest = Date.now() - ageMs;
  const pruned = ownSoaks(out).filter(
    (soak) => Date.parse(soak.record.startedAt) < oldest || isOfEarlierAttempt(soak),
  );
  for (const soak of pruned) StoreError.guard(soak.path, () => remove(soak));
  return pruned.map(({ path }) => path);
}

/** CI restores only the summaries of a soak. One that this attempt has run also has its log. */
function isOfEarlierAttempt(soak: SoakFolder): boolean {
  const { ciRun } = versions();
  const isOfThisRun = ciRun !== undefined && soak.record.versions?.ciRun === ciRun;
  return isOfThisRun && soak.isHistory();
}

function remove(soak: SoakFolder): void {
  for (const seed of ifPossible(() => soak.savedSeeds()) ?? []) soak.removeRuns(seed);
  const { record, runs, ...files } = SOAK_FILES;
  for (const name of Object.values(files)) removeOwn(soak.file(name));
  // The record goes last, so that an interrupted deletion is completed by the next one.
  removeOwn(soak.file(record));
  removeIfEmpty(soak.file(runs), soak.path);
}
