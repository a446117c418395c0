import { basename, dirname, join, resolve } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { readShrinkReport } from '../../runner/store/shrunk-files.ts';

/**
 * A soak shrinks one run of each failure. That run replaces the last one of the soak, unless the user
 * has named a run or a seed.
 *
 * @param name the argument by which the run was found
 */
export function shrunkBySoak(found: RunFolder, name = ''): RunFolder {
  const ofSeed = dirname(dirname(found.path));
  const seed = basename(ofSeed);
  const isNamed =
    [seed, basename(found.path)].includes(name) ||
    (name !== '' && resolve(name).startsWith(resolve(ofSeed)));
  const soak = join(ofSeed, '../..');
  if (isNamed || !SoakFolder.isOne(soak)) return found;
  const shrunk = ifPossible(() => {
    const { failures = [] } = SoakFolder.open(soak).readSummary() ?? {};
    const { runDir } = failures.find(({ seeds }) => seeds.includes(seed)) ?? failures[0] ?? {};
    return runDir && readShrinkReport(join(soak, runDir)) && join(soak, runDir);
  });
  return shrunk ? new RunFolder(shrunk) : found;
}
