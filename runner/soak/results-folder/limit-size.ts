import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeOwn } from '../../store/claim/own-files.ts';
import { removeRun } from '../../store/remove-run.ts';
import { FILES } from '../../store/run-folder.ts';
import type { SoakFolder } from '../folder/soak-folder.ts';
import { readSoak } from '../state/read-soak.ts';
import { ownRuns, ownSoaks } from './deletable.ts';

export interface SizeLimitResult {
  /** Number of deleted runs. */
  readonly runs: number;
  /** Number of remaining runs whose servers' data was deleted. */
  readonly serverData: number;
  /** The folders of the soaks that lost something. */
  readonly soaks: readonly string[];
  /** The size of the results folder afterwards. */
  readonly bytes: number;
}

interface SizedRun {
  readonly soak: string;
  readonly path: string;
  /** Without the servers' data. */
  readonly bytes: number;
  /** The position of the failure whose example it is, the worst first; after all others if none. */
  readonly rank: number;
  /** Whether its violation is in no other file, because its soak was killed. */
  readonly isOnlyEvidence: boolean;
}

/**
 * Deletes saved runs of soaks until the results folder fits. The servers' data goes first, then the
 * largest runs that no summary names, and the example of the worst failure last. A run stays if
 * it is the only evidence of a failure.
 */
export function limitSize(out: string, maxBytes: number): SizeLimitResult {
  let bytes = sizeOf(out);
  const all = bytes > maxBytes ? ownSoaks(out).flatMap(sizedRuns) : [];
  // A run that exceeds the limit alone must go anyway, so no other run is deleted for its sake.
  const isTooLarge = (run: SizedRun): number => Number(run.bytes > maxBytes);
  all.sort((a, b) => isTooLarge(b) - isTooLarge(a) || b.rank - a.rank || b.bytes - a.bytes);
  const deleteWhileTooLarge = (
    runs: SizedRun[],
    pathOf: (run: SizedRun) => string,
    remove: (path: string) => void,
  ): SizedRun[] =>
    runs.filter((run) => {
      const path = pathOf(run);
      const size = bytes > maxBytes ? sizeOf(path) : 0;
      if (size === 0) return false;
      remove(path);
      const freed = size - sizeOf(path);
      bytes -= freed;
      return freed > 0;
    });
  const withoutData = deleteWhileTooLarge(
    all,
    ({ path }) => join(path, FILES.serverData),
    removeOwn,
  );
  const logged = all.filter(({ isOnlyEvidence }) => !isOnlyEvidence);
  const deleted = deleteWhileTooLarge(logged, ({ path }) => path, removeRun);
  return {
    runs: deleted.length,
    serverData: withoutData.filter((run) => !deleted.includes(run)).length,
    soaks: [...new Set([...withoutData, ...deleted].map(({ soak }) => soak))],
    bytes,
  };
}

function sizedRuns(soak: SoakFolder): SizedRun[] {
  const { report, unloggedRuns } = readSoak(soak);
  const examples = report.failures.map(({ runDir, harms }) =>
    [runDir, ...harms.map((harm) => harm.runDir)].flatMap((dir) => (dir ? soak.file(dir) : [])),
  );
  return ownRuns(soak).map((path) => {
    const at = examples.findIndex((paths) => paths.includes(path));
    const bytes = sizeOf(path) - sizeOf(join(path, FILES.serverData));
    const rank = at < 0 ? Number.MAX_SAFE_INTEGER : at;
    return { soak: soak.path, path, bytes, rank, isOnlyEvidence: unloggedRuns.includes(path) };
  });
}

/** Links are not followed. */
function sizeOf(path: string): number {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.size ?? 0;
  return readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), 0);
}
