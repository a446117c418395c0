/** The commit of the last night that passed, which is the base of the next night. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describeNight } from '../../../reports/failures/novelty.ts';
import { PASSED_NIGHT_FORMAT, readPassedNight } from '../../../runner/soak/read/last-passed.ts';
import { replaceFile } from '../../../runner/store/claim/own-files.ts';
import { versions } from '../../../runner/store/version.ts';
import type { NightSoak } from './read-night.ts';

export const LAST_PASSED = 'last-passed.json';

/** Records the commit that the soaks have tested, if they all name the same one. */
export function recordPassedNight(out: string, soaks: readonly NightSoak[]): void {
  const [first] = soaks;
  const commit = first?.commit;
  if (!first || commit === undefined || soaks.some((soak) => soak.commit !== commit)) return;
  const night = PASSED_NIGHT_FORMAT.stamp({ commit, startedAt: first.report.startedAt });
  replaceFile(join(out, LAST_PASSED), `${JSON.stringify(night)}\n`);
}

/** A revision for Git, and a sentence that says why it was chosen. */
export function baseOfNight(out: string): { readonly revision: string; readonly reason: string } {
  const night = readPassedNight(join(out, LAST_PASSED));
  const itself = (why: string): ReturnType<typeof baseOfNight> => ({
    revision: 'HEAD',
    reason: `${why}, so this commit was its own base, and no regression could be found.`,
  });
  if (night === undefined) return itself('No earlier night is known to have passed');
  const when = describeNight({ ...night, soak: '' });
  if (night.commit === versions().commit) return itself(`Nothing has changed since ${when}`);
  // A force push can remove the commit. Without this check, every later night would fail.
  const { status } = spawnSync('git', ['cat-file', '-e', `${night.commit}^{commit}`]);
  if (status !== 0) return itself(`The checkout lacks the commit that passed on ${when}`);
  return { revision: night.commit, reason: `The base is the last night that passed, ${when}.` };
}
