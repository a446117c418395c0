/** The commit of the last night that passed, which is the base of the next night. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describeNight } from '../../../reports/failures/novelty.ts';
import { PASSED_NIGHT_FORMAT, readPassedNight } from '../../../runner/soak/read/last-passed.ts';
import { replaceFile } from '../../../runner/store/claim/own-files.ts';
import { versions } from '../../../runner/store/version.ts';

export const LAST_PASSED = 'last-passed.json';

export function recordPassedNight(out: string, startedAt: string): void {
  const { commit } = versions();
  if (commit === undefined) return;
  const night = PASSED_NIGHT_FORMAT.stamp({ commit, startedAt });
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
